<!-- SPDX-License-Identifier: BSD-3-Clause -->
<configuration>
<crm_config><cluster_property_set id="cib-bootstrap-options">
<nvpair id="deadtime" name="dc-deadtime" value="5s"/>
</cluster_property_set></crm_config>
<nodes/>
<resources>
<primitive id="fence" class="stonith" type="fence_test"><instance_attributes id="fence-a">
<nvpair id="fence-hosts" name="pcmk_host_list" value="n1 n2 n3"/>
</instance_attributes></primitive>
<primitive id="single" class="ocf" provider="test" type="test">
<operations><op id="single-m" name="monitor" interval="10s"/></operations>
</primitive>
<primitive id="second" class="ocf" provider="test" type="test"/>
<clone id="copies"><primitive id="copy" class="ocf" provider="test" type="test"/></clone>
<clone id="leaders">
<meta_attributes id="leaders-m"><nvpair id="p" name="promotable" value="true"/></meta_attributes>
<primitive id="leader" class="ocf" provider="test" type="test"/>
</clone>
</resources>
<constraints/>
</configuration>
