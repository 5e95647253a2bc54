<pacemaker-result api-version="2.25" request="crm_mon --output-as=xml --inactive --exclude=fencing">
  <pacemakerd sys_from="pacemakerd" state="running" last_updated="2027-01-02 05:54:43Z"/>
  <summary>
    <stack type="corosync"/>
    <current_dc present="true" version="2.1.5-a3f44794f94" name="n1" id="1" with_quorum="true" mixed_version="false"/>
    <last_update time="Sat Jan  2 05:54:44 2027"/>
    <last_change time="Sat Jan  2 05:54:21 2027" user="hacluster" client="crmd" origin="n1"/>
    <nodes_configured number="2"/>
    <resources_configured number="3" disabled="0" blocked="1"/>
    <cluster_options stonith-enabled="false" symmetric-cluster="true" no-quorum-policy="stop" maintenance-mode="false" stop-all-resources="false" stonith-timeout-ms="60000" priority-fencing-delay-ms="0"/>
  </summary>
  <nodes>
    <node name="n1" id="1" online="true" standby="false" standby_onfail="false" maintenance="false" pending="false" unclean="false" health="green" feature_set="3.16.1" shutdown="true" expected_up="false" is_dc="true" resources_running="1" type="member"/>
    <node name="n2" id="2" online="true" standby="false" standby_onfail="false" maintenance="false" pending="false" unclean="false" health="green" feature_set="3.16.1" shutdown="false" expected_up="true" is_dc="false" resources_running="2" type="member"/>
  </nodes>
  <resources>
    <resource id="place" resource_agent="ocf:test:place" role="Started" active="true" orphaned="false" blocked="false" managed="true" failed="false" failure_ignored="false" nodes_running_on="1">
      <node name="n2" id="2" cached="true"/>
    </resource>
    <clone id="db-clone" multi_state="true" unique="false" managed="true" disabled="false" failed="false" failure_ignored="false">
      <resource id="db" resource_agent="ocf:test:db" role="Promoted" active="true" orphaned="false" blocked="true" managed="false" failed="true" failure_ignored="false" nodes_running_on="1">
        <node name="n1" id="1" cached="true"/>
      </resource>
      <resource id="db" resource_agent="ocf:test:db" role="Unpromoted" active="true" orphaned="false" blocked="false" managed="true" failed="false" failure_ignored="false" nodes_running_on="1">
        <node name="n2" id="2" cached="true"/>
      </resource>
    </clone>
  </resources>
  <node_attributes>
    <node name="n1">
      <attribute name="master-db" value="5"/>
    </node>
    <node name="n2">
      <attribute name="master-db" value="5"/>
    </node>
  </node_attributes>
  <node_history>
    <node name="n1">
      <resource_history id="db" orphan="false" migration-threshold="1000000" fail-count="1000000" last-failure="Sat Jan  2 05:54:43 2027">
      </resource_history>
      <resource_history id="place" orphan="false" migration-threshold="1">
      </resource_history>
    </node>
    <node name="n2">
      <resource_history id="place" orphan="false" migration-threshold="1">
      </resource_history>
      <resource_history id="db" orphan="false" migration-threshold="1000000">
      </resource_history>
    </node>
  </node_history>
  <failures>
    <failure op_key="db_stop_0" node="n1" exitstatus="error" exitreason="" exitcode="1" call="22" status="complete" last-rc-change="2027-01-02 05:54:43Z" queued="0" exec="11" interval="0" task="stop"/>
  </failures>
  <status code="0" message="OK"/>
</pacemaker-result>
