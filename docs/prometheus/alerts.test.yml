# For each rule, one case in which it fires and one in which it does not: promtool test rules alerts.test.yml
rule_files: [alerts.yml]
evaluation_interval: 1m
tests:
  - interval: 1m
    input_series:
      - { series: 'up{job="swarm",instance="a"}', values: 1 0x60 }
      - { series: 'swarm_node_manager{job="swarm",instance="a"}', values: 1 stale }
    alert_rule_test:
      - alertname: SwarmDaemonSilent
        eval_time: 30m
        exp_alerts:
          - exp_labels: { severity: warning, job: swarm, instance: a }
            exp_annotations:
              summary: 'Prometheus cannot reach swarmd at a'
              description: 'Run "swarm node ls" on a manager, and "journalctl -u swarmd" on the host.'
  - interval: 1m
    input_series:
      - { series: 'up{job="swarm",instance="a"}', values: 1x60 }
      - { series: 'swarm_node_manager{job="swarm",instance="a"}', values: 1x60 }
      - { series: 'up{job="swarm",instance="other"}', values: 0x60 }
    alert_rule_test:
      - { alertname: SwarmDaemonSilent, eval_time: 30m, exp_alerts: [] }

  - interval: 1m
    input_series:
      - { series: 'swarm_manager_quorum{job="swarm",instance="a"}', values: 0x60 }
      - { series: 'swarm_manager_quorum{job="swarm",instance="b"}', values: 0x60 }
    alert_rule_test:
      - alertname: SwarmNoQuorum
        eval_time: 30m
        exp_alerts:
          - exp_labels: { severity: critical, job: swarm }
            exp_annotations:
              summary: 'The managers have no leader'
              description: 'Tasks keep running, but none is replaced. Start the managers that are down.'
  - interval: 1m
    input_series:
      - { series: 'swarm_manager_quorum{job="swarm",instance="a"}', values: 1x60 }
      - { series: 'swarm_manager_quorum{job="swarm",instance="b"}', values: 0x60 }
    alert_rule_test:
      - { alertname: SwarmNoQuorum, eval_time: 30m, exp_alerts: [] }

  - interval: 1m
    input_series:
      - { series: 'swarm_node_reachable{job="swarm",instance="a",node="h1"}', values: 0x60 }
      - { series: 'swarm_node_reachable{job="swarm",instance="b",node="h1"}', values: 0x60 }
      - { series: 'swarm_manager_quorum{job="swarm",instance="a"}', values: 1x60 }
      - { series: 'swarm_manager_quorum{job="swarm",instance="b"}', values: 1x60 }
    alert_rule_test:
      - alertname: SwarmManagerUnreachable
        eval_time: 30m
        exp_alerts:
          - exp_labels: { severity: warning, job: swarm, node: h1 }
            exp_annotations:
              summary: 'The leader cannot reach the manager h1'
              description: 'The cluster survives one failure less. Start it, or demote it.'
  - interval: 1m
    input_series:
      - { series: 'swarm_node_reachable{job="swarm",instance="a",node="h1"}', values: 1x60 }
      - { series: 'swarm_node_reachable{job="swarm",instance="b",node="h1"}', values: 1x60 }
      - { series: 'swarm_manager_quorum{job="swarm",instance="a"}', values: 1x60 }
      - { series: 'swarm_manager_quorum{job="swarm",instance="b"}', values: 1x60 }
    alert_rule_test:
      - { alertname: SwarmManagerUnreachable, eval_time: 30m, exp_alerts: [] }

  - interval: 1m
    input_series:
      - { series: 'swarm_raft_leader_changes_total{job="swarm",instance="a"}', values: 0+1x60 }
    alert_rule_test:
      - alertname: SwarmLeaderChangesOften
        eval_time: 30m
        exp_alerts:
          - exp_labels: { severity: warning, job: swarm }
            exp_annotations:
              summary: 'The leader has changed more than five times in 15 minutes'
              description: 'Look for a slow disk, a busy processor or a bad network on the managers.'
  - interval: 1m
    input_series:
      - { series: 'swarm_raft_leader_changes_total{job="swarm",instance="a"}', values: 0x25 3x35 }
    alert_rule_test:
      - { alertname: SwarmLeaderChangesOften, eval_time: 30m, exp_alerts: [] }

  - interval: 1m
    input_series:
      - { series: 'swarm_raft_proposal_duration_seconds_bucket{job="swarm",instance="a",le="0.5"}', values: 0+80x60 }
      - { series: 'swarm_raft_proposal_duration_seconds_count{job="swarm",instance="a"}', values: 0+100x60 }
    alert_rule_test:
      - alertname: SwarmWritesSlow
        eval_time: 30m
        exp_alerts:
          - exp_labels: { severity: warning, job: swarm, instance: a }
            exp_annotations:
              summary: 'More than a tenth of the writes of a take over half a second'
              description: 'Look at the disks of the managers, and the network between them.'
  - interval: 1m
    input_series:
      - { series: 'swarm_raft_proposal_duration_seconds_bucket{job="swarm",instance="a",le="0.5"}', values: 0+95x60 }
      - { series: 'swarm_raft_proposal_duration_seconds_count{job="swarm",instance="a"}', values: 0+100x60 }
    alert_rule_test:
      - { alertname: SwarmWritesSlow, eval_time: 30m, exp_alerts: [] }

  - interval: 1m
    input_series:
      - { series: 'swarm_event_loop_delay_seconds_bucket{job="swarm",instance="a",le="0.25"}', values: 0+90x60 }
      - { series: 'swarm_event_loop_delay_seconds_count{job="swarm",instance="a"}', values: 0+100x60 }
    alert_rule_test:
      - alertname: SwarmDaemonStalls
        eval_time: 30m
        exp_alerts:
          - exp_labels: { severity: warning, job: swarm, instance: a }
            exp_annotations:
              summary: 'swarmd at a often stalls for over 250 ms'
              description: 'Its host lacks processor time or memory. Give its tasks limits, or drain it.'
  - interval: 1m
    input_series:
      - { series: 'swarm_event_loop_delay_seconds_bucket{job="swarm",instance="a",le="0.25"}', values: 0+99x60 }
      - { series: 'swarm_event_loop_delay_seconds_count{job="swarm",instance="a"}', values: 0+100x60 }
    alert_rule_test:
      - { alertname: SwarmDaemonStalls, eval_time: 30m, exp_alerts: [] }

  - interval: 1m
    input_series:
      - { series: 'swarm_alert_channel_failing{job="swarm",instance="a",channel="ops"}', values: 1x60 }
    alert_rule_test:
      - alertname: SwarmAlertChannelFailing
        eval_time: 30m
        exp_alerts:
          - exp_labels: { severity: warning, job: swarm, channel: ops }
            exp_annotations:
              summary: 'Alerts do not reach the channel ops'
              description: 'Run "swarm alert ls" for the reason.'
  - interval: 1m
    input_series:
      - { series: 'swarm_alert_channel_failing{job="swarm",instance="a",channel="ops"}', values: 0x25 1x35 }
    alert_rule_test:
      - { alertname: SwarmAlertChannelFailing, eval_time: 30m, exp_alerts: [] }

  - interval: 1m
    input_series:
      - { series: 'swarm_node_ready{job="swarm",instance="a",node="h1"}', values: 0x60 }
      - { series: 'swarm_node_ready{job="swarm",instance="b",node="h1"}', values: 0x60 }
      - { series: 'swarm_manager_quorum{job="swarm",instance="a"}', values: 1x60 }
      - { series: 'swarm_manager_quorum{job="swarm",instance="b"}', values: 1x60 }
      - { series: 'swarm_node_drained{job="swarm",instance="a",node="h1"}', values: 0x60 }
    alert_rule_test:
      - alertname: SwarmNodeDown
        eval_time: 30m
        exp_alerts:
          - exp_labels: { severity: critical, job: swarm, node: h1 }
            exp_annotations:
              summary: 'The node h1 is down'
              description: 'Start it. If it is off on purpose, drain or remove it.'
  - interval: 1m
    input_series:
      - { series: 'swarm_node_ready{job="swarm",instance="a",node="h1"}', values: 0x60 }
      - { series: 'swarm_node_ready{job="swarm",instance="b",node="h1"}', values: 0x60 }
      - { series: 'swarm_manager_quorum{job="swarm",instance="a"}', values: 1x60 }
      - { series: 'swarm_manager_quorum{job="swarm",instance="b"}', values: 1x60 }
      - { series: 'swarm_node_drained{job="swarm",instance="a",node="h1"}', values: 1x60 }
    alert_rule_test:
      - { alertname: SwarmNodeDown, eval_time: 30m, exp_alerts: [] }

  - interval: 1m
    input_series:
      - { series: 'swarm_node_disk_used_bytes{job="swarm",instance="a",node="h1",disk="engine"}', values: 95x60 }
      - { series: 'swarm_node_disk_capacity_bytes{job="swarm",instance="a",node="h1",disk="engine"}', values: 100x60 }
    alert_rule_test:
      - alertname: SwarmNodeDiskFull
        eval_time: 30m
        exp_alerts:
          - exp_labels: { severity: warning, job: swarm, node: h1 }
            exp_annotations:
              summary: 'A disk of h1 is 95% full'
              description: 'Run "docker system df" on the node.'
  - interval: 1m
    input_series:
      - { series: 'swarm_node_disk_used_bytes{job="swarm",instance="a",node="h1",disk="engine"}', values: 85x60 }
      - { series: 'swarm_node_disk_capacity_bytes{job="swarm",instance="a",node="h1",disk="engine"}', values: 100x60 }
    alert_rule_test:
      - { alertname: SwarmNodeDiskFull, eval_time: 30m, exp_alerts: [] }

  - interval: 1m
    input_series:
      - { series: 'swarm_node_memory_bytes{job="swarm",instance="a",node="h1"}', values: 95x60 }
      - { series: 'swarm_node_memory_capacity_bytes{job="swarm",instance="a",node="h1"}', values: 100x60 }
    alert_rule_test:
      - alertname: SwarmNodeMemoryFull
        eval_time: 30m
        exp_alerts:
          - exp_labels: { severity: warning, job: swarm, node: h1 }
            exp_annotations:
              summary: 'The memory of h1 is 95% full'
              description: 'Run "swarm stats" to see which tasks use it.'
  - interval: 1m
    input_series:
      - { series: 'swarm_node_memory_bytes{job="swarm",instance="a",node="h1"}', values: 85x60 }
      - { series: 'swarm_node_memory_capacity_bytes{job="swarm",instance="a",node="h1"}', values: 100x60 }
    alert_rule_test:
      - { alertname: SwarmNodeMemoryFull, eval_time: 30m, exp_alerts: [] }

  - interval: 1m
    input_series:
      - { series: 'swarm_service_tasks_running{job="swarm",instance="a",service="web"}', values: 0x60 }
      - { series: 'swarm_service_tasks_running{job="swarm",instance="b",service="web"}', values: 0x60 }
      - { series: 'swarm_manager_quorum{job="swarm",instance="a"}', values: 1x60 }
      - { series: 'swarm_manager_quorum{job="swarm",instance="b"}', values: 1x60 }
      - { series: 'swarm_service_tasks_desired{job="swarm",instance="a",service="web"}', values: 3x60 }
      - { series: 'swarm_service_tasks_desired{job="swarm",instance="b",service="web"}', values: 3x60 }
    alert_rule_test:
      - alertname: SwarmServiceDown
        eval_time: 30m
        exp_alerts:
          - exp_labels: { severity: critical, job: swarm, service: web }
            exp_annotations:
              summary: 'web runs no task'
              description: 'Run "swarm service ps --no-trunc web".'
  - interval: 1m
    input_series:
      - { series: 'swarm_service_tasks_running{job="swarm",instance="a",service="web"}', values: 0x60 }
      - { series: 'swarm_service_tasks_running{job="swarm",instance="b",service="web"}', values: 0x60 }
      - { series: 'swarm_manager_quorum{job="swarm",instance="a"}', values: 1x60 }
      - { series: 'swarm_manager_quorum{job="swarm",instance="b"}', values: 1x60 }
      - { series: 'swarm_service_tasks_desired{job="swarm",instance="a",service="web"}', values: 0x60 }
      - { series: 'swarm_service_tasks_desired{job="swarm",instance="b",service="web"}', values: 0x60 }
    alert_rule_test:
      - { alertname: SwarmServiceDown, eval_time: 30m, exp_alerts: [] }

  - interval: 1m
    input_series:
      - { series: 'swarm_service_tasks_running{job="swarm",instance="a",service="web"}', values: 1x60 }
      - { series: 'swarm_service_tasks_running{job="swarm",instance="b",service="web"}', values: 1x60 }
      - { series: 'swarm_manager_quorum{job="swarm",instance="a"}', values: 1x60 }
      - { series: 'swarm_manager_quorum{job="swarm",instance="b"}', values: 1x60 }
      - { series: 'swarm_service_tasks_desired{job="swarm",instance="a",service="web"}', values: 3x60 }
      - { series: 'swarm_service_tasks_desired{job="swarm",instance="b",service="web"}', values: 3x60 }
    alert_rule_test:
      - alertname: SwarmServiceLacksTasks
        eval_time: 30m
        exp_alerts:
          - exp_labels: { severity: warning, job: swarm, service: web }
            exp_annotations:
              summary: 'web lacks 2 of its tasks'
              description: 'Run "swarm service ps --no-trunc web".'
  - interval: 1m
    input_series:
      - { series: 'swarm_service_tasks_running{job="swarm",instance="a",service="web"}', values: 0x60 }
      - { series: 'swarm_service_tasks_running{job="swarm",instance="b",service="web"}', values: 0x60 }
      - { series: 'swarm_manager_quorum{job="swarm",instance="a"}', values: 1x60 }
      - { series: 'swarm_manager_quorum{job="swarm",instance="b"}', values: 1x60 }
      - { series: 'swarm_service_tasks_desired{job="swarm",instance="a",service="web"}', values: 3x60 }
      - { series: 'swarm_service_tasks_desired{job="swarm",instance="b",service="web"}', values: 3x60 }
    alert_rule_test:
      - { alertname: SwarmServiceLacksTasks, eval_time: 30m, exp_alerts: [] }

  - interval: 1m
    input_series:
      - {
          series: 'swarm_tasks_failed_total{job="swarm",instance="a",service="web",stack="shop",reason="exited"}',
          values: 0+1x20 20x40,
        }
      - {
          series: 'swarm_tasks_failed_total{job="swarm",instance="b",service="web",stack="shop",reason="exited"}',
          values: 0x20 0+1x40,
        }
    alert_rule_test:
      - alertname: SwarmTasksKeepFailing
        eval_time: 30m
        exp_alerts:
          - exp_labels: { severity: warning, job: swarm, service: web, stack: shop }
            exp_annotations:
              summary: 'Tasks of web keep failing'
              description: 'Run "swarm service ps --no-trunc web".'
  - interval: 1m
    input_series:
      - {
          series: 'swarm_tasks_failed_total{job="swarm",instance="a",service="web",stack="shop",reason="exited"}',
          values: 0x20 1x40,
        }
    alert_rule_test:
      - { alertname: SwarmTasksKeepFailing, eval_time: 30m, exp_alerts: [] }

  - interval: 1m
    input_series:
      - {
          series: 'swarm_tasks_failed_total{job="swarm",instance="a",service="web",stack="shop",reason="out_of_memory"}',
          values: 0x20 1x40,
        }
    alert_rule_test:
      - alertname: SwarmOutOfMemory
        eval_time: 30m
        exp_alerts:
          - exp_labels: { severity: warning, job: swarm, service: web, stack: shop }
            exp_annotations:
              summary: 'A task of web ran out of memory'
              description: 'Compare its limit with "swarm stats".'
  - interval: 1m
    input_series:
      - {
          series: 'swarm_tasks_failed_total{job="swarm",instance="a",service="web",stack="shop",reason="exited"}',
          values: 0x20 1x40,
        }
    alert_rule_test:
      - { alertname: SwarmOutOfMemory, eval_time: 30m, exp_alerts: [] }

  - interval: 1m
    input_series:
      - series: 'swarm_service_requests_total{job="swarm",instance="a",service="web",stack="shop",canary="false"}'
        values: 0+96x60
      - series: 'swarm_service_requests_total{job="swarm",instance="a",service="web",stack="shop",canary="true"}'
        values: 0+32x60
      - series: 'swarm_service_request_errors_total{job="swarm",instance="a",service="web",stack="shop",canary="true"}'
        values: 0+32x60
    alert_rule_test:
      - alertname: SwarmRequestsFail
        eval_time: 30m
        exp_alerts:
          - exp_labels: { severity: warning, job: swarm, service: web, stack: shop }
            exp_annotations:
              summary: '25% of the requests to web fail'
              description: 'Run "swarm service logs web".'
  - interval: 1m
    input_series:
      - series: 'swarm_service_requests_total{job="swarm",instance="a",service="web",stack="shop",canary="false"}'
        values: 0+1000x60
      - series: 'swarm_service_request_errors_total{job="swarm",instance="a",service="web",stack="shop",canary="false"}'
        values: 0+10x60
      - series: 'swarm_service_requests_total{job="swarm",instance="a",service="quiet",stack="shop",canary="false"}'
        values: 0+0.5x60
      - series: 'swarm_service_request_errors_total{job="swarm",instance="a",service="quiet",stack="shop",canary="false"}'
        values: 0+0.5x60
    alert_rule_test:
      - { alertname: SwarmRequestsFail, eval_time: 30m, exp_alerts: [] }

  - interval: 1m
    input_series:
      - { series: 'swarm_service_update_paused{job="swarm",instance="a",service="web",stack="shop"}', values: 1x60 }
      - { series: 'swarm_service_update_paused{job="swarm",instance="b",service="web",stack="shop"}', values: 1x60 }
      - { series: 'swarm_manager_quorum{job="swarm",instance="a"}', values: 1x60 }
      - { series: 'swarm_manager_quorum{job="swarm",instance="b"}', values: 1x60 }
    alert_rule_test:
      - alertname: SwarmUpdatePaused
        eval_time: 30m
        exp_alerts:
          - exp_labels: { severity: warning, job: swarm, service: web, stack: shop }
            exp_annotations:
              summary: 'The update of web is paused'
              description: 'Run "swarm service inspect --pretty web" for the reason.'
  - interval: 1m
    input_series:
      - { series: 'swarm_service_update_paused{job="swarm",instance="a",service="web",stack="shop"}', values: 0x60 }
      - { series: 'swarm_service_update_paused{job="swarm",instance="b",service="web",stack="shop"}', values: 1x60 }
      - { series: 'swarm_manager_quorum{job="swarm",instance="a"}', values: 1x60 }
      - { series: 'swarm_manager_quorum{job="swarm",instance="b"}', values: 0x60 }
    alert_rule_test:
      - { alertname: SwarmUpdatePaused, eval_time: 30m, exp_alerts: [] }

  - interval: 1m
    input_series:
      - {
          series: 'swarm_stack_deploys_total{job="swarm",instance="a",stack="shop",outcome="failed"}',
          values: 0x20 1x40,
        }
    alert_rule_test:
      - alertname: SwarmDeployFailed
        eval_time: 30m
        exp_alerts:
          - exp_labels: { severity: warning, job: swarm, stack: shop }
            exp_annotations:
              summary: 'A deploy of shop has failed'
              description: 'Run "swarm stack history shop".'
  - interval: 1m
    input_series:
      - {
          series: 'swarm_stack_deploys_total{job="swarm",instance="a",stack="shop",outcome="failed"}',
          values: 0x5 1x55,
        }
    alert_rule_test:
      - { alertname: SwarmDeployFailed, eval_time: 30m, exp_alerts: [] }

  - interval: 1m
    input_series:
      - { series: 'swarm_job_last_failed{job="swarm",instance="a",service="web",stack="shop"}', values: 1x60 }
    alert_rule_test:
      - alertname: SwarmJobFailed
        eval_time: 30m
        exp_alerts:
          - exp_labels: { severity: warning, job: swarm, service: web, stack: shop }
            exp_annotations:
              summary: 'The last run of web has failed'
              description: 'Run "swarm service logs web".'
  - interval: 1m
    input_series:
      - { series: 'swarm_job_last_failed{job="swarm",instance="a",service="web",stack="shop"}', values: 1x20 0x40 }
    alert_rule_test:
      - { alertname: SwarmJobFailed, eval_time: 30m, exp_alerts: [] }

  - interval: 1m
    input_series:
      - { series: 'swarm_backup_failed{job="swarm",instance="a",volume="db",target="vault"}', values: 1x60 }
      - { series: 'swarm_backup_failed{job="swarm",instance="b",volume="db",target="vault"}', values: 1x60 }
      - { series: 'swarm_manager_quorum{job="swarm",instance="a"}', values: 1x60 }
      - { series: 'swarm_manager_quorum{job="swarm",instance="b"}', values: 1x60 }
    alert_rule_test:
      - alertname: SwarmBackupFailed
        eval_time: 30m
        exp_alerts:
          - exp_labels: { severity: warning, job: swarm, volume: db, target: vault }
            exp_annotations:
              summary: 'The backup of db has failed'
              description: 'Run "swarm volume backups" for the reason.'
  - interval: 1m
    input_series:
      - { series: 'swarm_backup_failed{job="swarm",instance="a",volume="db",target="vault"}', values: 0x60 }
      - { series: 'swarm_backup_failed{job="swarm",instance="b",volume="db",target="vault"}', values: 1x60 }
      - { series: 'swarm_manager_quorum{job="swarm",instance="a"}', values: 1x60 }
      - { series: 'swarm_manager_quorum{job="swarm",instance="b"}', values: 0x60 }
    alert_rule_test:
      - { alertname: SwarmBackupFailed, eval_time: 30m, exp_alerts: [] }

  - interval: 1m
    input_series:
      - { series: 'swarm_backup_suspect{job="swarm",instance="a",volume="db",target="vault"}', values: 1x60 }
      - { series: 'swarm_backup_suspect{job="swarm",instance="b",volume="db",target="vault"}', values: 1x60 }
      - { series: 'swarm_manager_quorum{job="swarm",instance="a"}', values: 1x60 }
      - { series: 'swarm_manager_quorum{job="swarm",instance="b"}', values: 1x60 }
    alert_rule_test:
      - alertname: SwarmBackupSuspect
        eval_time: 30m
        exp_alerts:
          - exp_labels: { severity: warning, job: swarm, volume: db, target: vault }
            exp_annotations:
              summary: 'The last backup of db is empty, or much smaller than the last good one'
              description: 'Run "swarm volume backups" for what to do.'
  - interval: 1m
    input_series:
      - { series: 'swarm_backup_suspect{job="swarm",instance="a",volume="db",target="vault"}', values: 0x60 }
      - { series: 'swarm_backup_suspect{job="swarm",instance="b",volume="db",target="vault"}', values: 1x60 }
      - { series: 'swarm_manager_quorum{job="swarm",instance="a"}', values: 1x60 }
      - { series: 'swarm_manager_quorum{job="swarm",instance="b"}', values: 0x60 }
    alert_rule_test:
      - { alertname: SwarmBackupSuspect, eval_time: 30m, exp_alerts: [] }

  - interval: 1m
    input_series:
      - { series: 'swarm_backup_damaged{job="swarm",instance="a",volume="db",target="vault"}', values: 1x60 }
      - { series: 'swarm_backup_damaged{job="swarm",instance="b",volume="db",target="vault"}', values: 1x60 }
      - { series: 'swarm_manager_quorum{job="swarm",instance="a"}', values: 1x60 }
      - { series: 'swarm_manager_quorum{job="swarm",instance="b"}', values: 1x60 }
    alert_rule_test:
      - alertname: SwarmBackupDamaged
        eval_time: 30m
        exp_alerts:
          - exp_labels: { severity: critical, job: swarm, volume: db, target: vault }
            exp_annotations:
              summary: 'The backups of db in vault are damaged'
              description: 'Run "swarm volume backups" for what the check has found.'
  - interval: 1m
    input_series:
      - { series: 'swarm_backup_damaged{job="swarm",instance="a",volume="db",target="vault"}', values: 0x60 }
      - { series: 'swarm_backup_damaged{job="swarm",instance="b",volume="db",target="vault"}', values: 1x60 }
      - { series: 'swarm_manager_quorum{job="swarm",instance="a"}', values: 1x60 }
      - { series: 'swarm_manager_quorum{job="swarm",instance="b"}', values: 0x60 }
    alert_rule_test:
      - { alertname: SwarmBackupDamaged, eval_time: 30m, exp_alerts: [] }

  - interval: 1m
    input_series:
      - { series: 'swarm_volume_split{job="swarm",instance="a",volume="db"}', values: 1x60 }
      - { series: 'swarm_volume_split{job="swarm",instance="b",volume="db"}', values: 1x60 }
      - { series: 'swarm_manager_quorum{job="swarm",instance="a"}', values: 1x60 }
      - { series: 'swarm_manager_quorum{job="swarm",instance="b"}', values: 1x60 }
    alert_rule_test:
      - alertname: SwarmVolumeSplit
        eval_time: 30m
        exp_alerts:
          - exp_labels: { severity: critical, job: swarm, volume: db }
            exp_annotations:
              summary: 'Two copies of db may have different data'
              description: 'Run "swarm volume ls", and choose the true one.'
  - interval: 1m
    input_series:
      - { series: 'swarm_volume_split{job="swarm",instance="a",volume="db"}', values: 0x60 }
      - { series: 'swarm_volume_split{job="swarm",instance="b",volume="db"}', values: 1x60 }
      - { series: 'swarm_manager_quorum{job="swarm",instance="a"}', values: 1x60 }
      - { series: 'swarm_manager_quorum{job="swarm",instance="b"}', values: 0x60 }
    alert_rule_test:
      - { alertname: SwarmVolumeSplit, eval_time: 30m, exp_alerts: [] }

  - interval: 1m
    input_series:
      - { series: 'swarm_standby_in_sync{job="swarm",instance="a",volume="db"}', values: 1x10 0x50 }
      - { series: 'swarm_manager_quorum{job="swarm",instance="a"}', values: 1x60 }
    alert_rule_test:
      - { alertname: SwarmDatabaseUnprotected, eval_time: 15m, exp_alerts: [] }
      - alertname: SwarmDatabaseUnprotected
        eval_time: 30m
        exp_alerts:
          - exp_labels: { severity: warning, job: swarm, volume: db }
            exp_annotations:
              summary: 'The database in db has no standby in sync'
              description: 'It cannot fail over. "swarm status" says why.'

  # The test begins at the time 0. So this backup is 8 days old after 5 minutes.
  - interval: 1m
    input_series:
      - {
          series: 'swarm_backup_last_success_timestamp_seconds{job="swarm",instance="a",volume="db",target="vault"}',
          values: -690900+0x60,
        }
      - {
          series: 'swarm_backup_last_success_timestamp_seconds{job="swarm",instance="a",volume="new",target="vault"}',
          values: 0x60,
        }
      - { series: 'swarm_manager_quorum{job="swarm",instance="a"}', values: 1x60 }
    alert_rule_test:
      - { alertname: SwarmBackupOld, eval_time: 20m, exp_alerts: [] }
      - alertname: SwarmBackupOld
        eval_time: 30m
        exp_alerts:
          - exp_labels: { severity: warning, job: swarm, volume: db, target: vault }
            exp_annotations:
              summary: 'The last good backup of db is more than 8 days old'
              description: 'Run "swarm volume backups".'

  - interval: 1m
    input_series:
      - { series: 'swarm_site_certificate_overdue{job="swarm",instance="a",host="a.test",tls="acme"}', values: 1x60 }
      - { series: 'swarm_site_certificate_overdue{job="swarm",instance="a",host="b.test",tls="acme"}', values: 0x60 }
      - series: 'swarm_site_certificate_expiry_timestamp_seconds{job="swarm",instance="a",host="a.test",tls="acme"}'
        values: 60x60
      - series: 'swarm_site_certificate_expiry_timestamp_seconds{job="swarm",instance="a",host="b.test",tls="acme"}'
        values: 86400x60
      - { series: 'swarm_manager_quorum{job="swarm",instance="a"}', values: 1x60 }
    alert_rule_test:
      - { alertname: SwarmSiteCertificateOverdue, eval_time: 5m, exp_alerts: [] }
      - alertname: SwarmSiteCertificateOverdue
        eval_time: 30m
        exp_alerts:
          - exp_labels: { severity: warning, job: swarm, host: a.test, tls: acme }
            exp_annotations:
              summary: 'The certificate of a.test was not renewed in time'
              description: 'Run "swarm route ls" for the reason.'
      - { alertname: SwarmSiteCertificateInvalid, eval_time: 5m, exp_alerts: [] }
      - alertname: SwarmSiteCertificateInvalid
        eval_time: 30m
        exp_alerts:
          - exp_labels: { severity: critical, job: swarm, host: a.test, tls: acme }
            exp_annotations:
              summary: 'a.test has no valid certificate'
              description: 'Run "swarm route ls" for the reason.'
