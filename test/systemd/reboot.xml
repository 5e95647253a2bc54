<!-- SPDX-License-Identifier: BSD-3-Clause -->
<configuration>
<crm_config/>
<nodes/>
<resources>
<primitive id="fence" class="stonith" type="fence_test"><instance_attributes id="fence-a">
<nvpair id="fence-hosts" name="pcmk_host_list" value="n1 n2 n3"/>
</instance_attributes></primitive>
<clone id="redis-clone">
<meta_attributes id="redis-m">
<nvpair id="redis-promotable" name="promotable" value="true"/>
<nvpair id="redis-notify" name="notify" value="true"/>
</meta_attributes>
<primitive id="redis" class="ocf" provider="heartbeat" type="redis"><operations>
<op id="redis-start" name="start" interval="0" timeout="120s"/>
<op id="redis-stop" name="stop" interval="0" timeout="120s"/>
<op id="redis-promote" name="promote" interval="0" timeout="120s"/>
<op id="redis-demote" name="demote" interval="0" timeout="120s"/>
<op id="redis-notified" name="notify" interval="0" timeout="90s"/>
<op id="redis-probe" name="monitor" interval="0" timeout="60s"/>
<op id="redis-replica" name="monitor" interval="21s" timeout="60s" role="Unpromoted"/>
<op id="redis-primary" name="monitor" interval="20s" timeout="60s" role="Promoted"/>
</operations></primitive>
</clone>
</resources>
<constraints/>
</configuration>
