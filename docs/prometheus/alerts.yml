# Alert rules for swarm-ts. They fit any name of the job. Change their limits to your needs.
# A manager that is cut off serves an old state. So rules about the state ask only those with a quorum.
groups:
  - name: swarm-managers
    rules:
      - alert: SwarmDaemonSilent
        expr: up == 0 and on (job, instance) present_over_time(swarm_node_manager[1d])
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: 'Prometheus cannot reach swarmd at {{ $labels.instance }}'
          description: 'Run "swarm node ls" on a manager, and "journalctl -u swarmd" on the host.'
      - alert: SwarmNoQuorum
        expr: max without (instance) (swarm_manager_quorum) == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: 'The managers have no leader'
          description: 'Tasks keep running, but none is replaced. Start the managers that are down.'
      - alert: SwarmManagerUnreachable
        expr: max without (instance) (swarm_node_reachable and on (job, instance) swarm_manager_quorum == 1) == 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: 'The leader cannot reach the manager {{ $labels.node }}'
          description: 'The cluster survives one failure less. Start it, or demote it.'
      - alert: SwarmLeaderChangesOften
        expr: max without (instance) (increase(swarm_raft_leader_changes_total[15m])) > 5
        labels: { severity: warning }
        annotations:
          summary: 'The leader has changed more than five times in 15 minutes'
          description: 'Look for a slow disk, a busy processor or a bad network on the managers.'
      - alert: SwarmWritesSlow
        expr: |
          sum without (le) (rate(swarm_raft_proposal_duration_seconds_bucket{le="0.5"}[10m]))
          / rate(swarm_raft_proposal_duration_seconds_count[10m]) < 0.9
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: 'More than a tenth of the writes of {{ $labels.instance }} take over half a second'
          description: 'Look at the disks of the managers, and the network between them.'
      - alert: SwarmDaemonStalls
        expr: |
          sum without (le) (rate(swarm_event_loop_delay_seconds_bucket{le="0.25"}[5m]))
          / rate(swarm_event_loop_delay_seconds_count[5m]) < 0.95
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: 'swarmd at {{ $labels.instance }} often stalls for over 250 ms'
          description: 'Its host lacks processor time or memory. Give its tasks limits, or drain it.'
      - alert: SwarmAlertChannelFailing
        expr: max without (instance) (swarm_alert_channel_failing) == 1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: 'Alerts do not reach the channel {{ $labels.channel }}'
          description: 'Run "swarm alert ls" for the reason.'

  - name: swarm-nodes
    rules:
      - alert: SwarmNodeDown
        expr: |
          max without (instance) (swarm_node_ready and on (job, instance) swarm_manager_quorum == 1) == 0
          unless max without (instance) (swarm_node_drained and on (job, instance) swarm_manager_quorum == 1) == 1
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: 'The node {{ $labels.node }} is down'
          description: 'Start it. If it is off on purpose, drain or remove it.'
      - alert: SwarmNodeDiskFull
        expr: max without (instance, disk) (swarm_node_disk_used_bytes / swarm_node_disk_capacity_bytes) > 0.9
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: 'A disk of {{ $labels.node }} is {{ $value | humanizePercentage }} full'
          description: 'Run "docker system df" on the node.'
      - alert: SwarmNodeMemoryFull
        expr: max without (instance) (swarm_node_memory_bytes / swarm_node_memory_capacity_bytes) > 0.9
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: 'The memory of {{ $labels.node }} is {{ $value | humanizePercentage }} full'
          description: 'Run "swarm stats" to see which tasks use it.'

  - name: swarm-services
    rules:
      - alert: SwarmServiceDown
        expr: |
          max without (instance) (
            swarm_service_tasks_running == 0 and swarm_service_tasks_desired > 0
            and on (job, instance) swarm_manager_quorum == 1
          )
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.service }} runs no task'
          description: 'Run "swarm service ps --no-trunc {{ $labels.service }}".'
      - alert: SwarmServiceLacksTasks
        expr: |
          max without (instance) (
            swarm_service_tasks_desired - (swarm_service_tasks_running > 0) > 0
            and on (job, instance) swarm_manager_quorum == 1
          )
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.service }} lacks {{ $value }} of its tasks'
          description: 'Run "swarm service ps --no-trunc {{ $labels.service }}".'
      - alert: SwarmTasksKeepFailing
        expr: sum without (instance, reason) (increase(swarm_tasks_failed_total[15m])) > 3
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'Tasks of {{ $labels.service }} keep failing'
          description: 'Run "swarm service ps --no-trunc {{ $labels.service }}".'
      - alert: SwarmOutOfMemory
        expr: sum without (instance, reason) (increase(swarm_tasks_failed_total{reason="out_of_memory"}[15m])) > 0
        labels: { severity: warning }
        annotations:
          summary: 'A task of {{ $labels.service }} ran out of memory'
          description: 'Compare its limit with "swarm stats".'
      - alert: SwarmRequestsFail
        expr: |
          sum without (instance, canary) (increase(swarm_service_request_errors_total[5m]))
          / sum without (instance, canary) (increase(swarm_service_requests_total[5m])) > 0.05
          and sum without (instance, canary) (increase(swarm_service_request_errors_total[5m])) >= 5
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: '{{ $value | humanizePercentage }} of the requests to {{ $labels.service }} fail'
          description: 'Run "swarm service logs {{ $labels.service }}".'
      - alert: SwarmUpdatePaused
        expr: max without (instance) (swarm_service_update_paused and on (job, instance) swarm_manager_quorum == 1) == 1
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: 'The update of {{ $labels.service }} is paused'
          description: 'Run "swarm service inspect --pretty {{ $labels.service }}" for the reason.'
      - alert: SwarmDeployFailed
        expr: sum without (instance, outcome) (increase(swarm_stack_deploys_total{outcome="failed"}[15m])) > 0
        labels: { severity: warning }
        annotations:
          summary: 'A deploy of {{ $labels.stack }} has failed'
          description: 'Run "swarm stack history {{ $labels.stack }}".'
      - alert: SwarmJobFailed
        expr: max without (instance) (swarm_job_last_failed) == 1
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: 'The last run of {{ $labels.service }} has failed'
          description: 'Run "swarm service logs {{ $labels.service }}".'

  - name: swarm-certificates
    rules:
      - alert: SwarmSiteCertificateOverdue
        expr: max without (instance) (swarm_site_certificate_overdue and on (job, instance) swarm_manager_quorum == 1) == 1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: 'The certificate of {{ $labels.host }} was not renewed in time'
          description: 'Run "swarm route ls" for the reason.'
      - alert: SwarmSiteCertificateInvalid
        expr: |
          max without (instance) (
            swarm_site_certificate_expiry_timestamp_seconds and on (job, instance) swarm_manager_quorum == 1
          ) < time()
        for: 15m
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.host }} has no valid certificate'
          description: 'Run "swarm route ls" for the reason.'

  - name: swarm-data
    rules:
      - alert: SwarmBackupFailed
        expr: max without (instance) (swarm_backup_failed and on (job, instance) swarm_manager_quorum == 1) == 1
        for: 20m
        labels: { severity: warning }
        annotations:
          summary: 'The backup of {{ $labels.volume }} has failed'
          description: 'Run "swarm volume backups" for the reason.'
      - alert: SwarmBackupSuspect
        expr: max without (instance) (swarm_backup_suspect and on (job, instance) swarm_manager_quorum == 1) == 1
        labels: { severity: warning }
        annotations:
          summary: 'The last backup of {{ $labels.volume }} is empty, or much smaller than the last good one'
          description: 'Run "swarm volume backups" for what to do.'
      - alert: SwarmBackupOld
        expr: |
          time() - max without (instance) (
            swarm_backup_last_success_timestamp_seconds != 0 and on (job, instance) swarm_manager_quorum == 1
          ) > 8 * 86400
        for: 20m
        labels: { severity: warning }
        annotations:
          summary: 'The last good backup of {{ $labels.volume }} is more than 8 days old'
          description: 'Run "swarm volume backups".'
      - alert: SwarmBackupDamaged
        expr: max without (instance) (swarm_backup_damaged and on (job, instance) swarm_manager_quorum == 1) == 1
        labels: { severity: critical }
        annotations:
          summary: 'The backups of {{ $labels.volume }} in {{ $labels.target }} are damaged'
          description: 'Run "swarm volume backups" for what the check has found.'
      - alert: SwarmVolumeSplit
        expr: max without (instance) (swarm_volume_split and on (job, instance) swarm_manager_quorum == 1) == 1
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: 'Two copies of {{ $labels.volume }} may have different data'
          description: 'Run "swarm volume ls", and choose the true one.'
      - alert: SwarmDatabaseUnprotected
        expr: max without (instance) (swarm_standby_in_sync and on (job, instance) swarm_manager_quorum == 1) == 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: 'The database in {{ $labels.volume }} has no standby in sync'
          description: 'It cannot fail over. "swarm status" says why.'
