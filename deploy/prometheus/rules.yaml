# Alerts for Quorate. docs/monitoring.md has a section for each: what it means, and what to type.
#
# "page": somebody has to look now. "warn": during the day.
# A job is taken for a cluster: give each cluster a job of its own, whose name begins with quorate.
groups:
  - name: quorate-partitions
    rules:
      - alert: OfflinePartitions
        expr: sum by (job) (kafka_controller_kafkacontroller_offlinepartitionscount) > 0
        labels:
          severity: page
        annotations:
          summary: "{{ $value }} partitions of {{ $labels.job }} have no leader: they can be neither read nor written"
          runbook: docs/monitoring.md#offlinepartitions
      - alert: UnderMinIsrPartitionCount
        expr: sum by (job) (kafka_server_replicamanager_underminisrpartitioncount) > 0
        for: 1m
        labels:
          severity: page
        annotations:
          summary: "{{ $value }} partitions of {{ $labels.job }} refuse producers with acks=all: too few replicas are in sync"
          runbook: docs/monitoring.md#underminisrpartitioncount
      - alert: UncleanLeaderElection
        expr: sum by (job) (increase(kafka_controller_controllerstats_uncleanleaderelections_total[10m])) > 0
        labels:
          severity: page
        annotations:
          summary: "a replica of {{ $labels.job }} that lacks records was made leader: acknowledged records may be lost"
          runbook: docs/monitoring.md#uncleanleaderelection
      - alert: UnderReplicatedPartitions
        expr: sum by (job) (kafka_server_replicamanager_underreplicatedpartitions) > 0
        for: 10m
        labels:
          severity: warn
        annotations:
          summary: "{{ $value }} partitions of {{ $labels.job }} lack replicas"
          runbook: docs/monitoring.md#underreplicatedpartitions
      - alert: OneReplicaFromRefusal
        expr: >-
          sum by (job) (kafka_cluster_partition_atminisr
          * kafka_topic_partition_under_replicated_partition) > 0
        for: 10m
        labels:
          severity: warn
        annotations:
          summary: "{{ $value }} partitions of {{ $labels.job }} refuse producers with acks=all if one more replica fails"
          runbook: docs/monitoring.md#underreplicatedpartitions

  - name: quorate-controllers
    rules:
      - alert: AbnormalControllerState
        expr: sum by (job) (kafka_controller_kafkacontroller_activecontrollercount) != 1
        for: 1m
        labels:
          severity: page
        annotations:
          summary: "{{ $labels.job }} has {{ $value }} active controllers instead of one"
          runbook: docs/monitoring.md#abnormalcontrollerstate
      - alert: MetadataStuck
        expr: quorate_metadata_stuck > 0
        labels:
          severity: page
        annotations:
          summary: "{{ $labels.instance }} cannot follow the metadata log any more"
          runbook: docs/monitoring.md#metadatastuck
      - alert: ElectionsTooOften
        expr: max by (job) (changes(kafka_server_raftmetrics_current_epoch[10m])) > 3
        labels:
          severity: warn
        annotations:
          summary: "the controllers of {{ $labels.job }} elected a leader {{ $value }} times in 10 minutes"
          runbook: docs/monitoring.md#electionstoooften
      - alert: ControllerLagging
        expr: quorate_quorum_replica_lag_seconds{voter="true"} > 10
        for: 1m
        labels:
          severity: warn
        annotations:
          summary: "controller {{ $labels.node }} of {{ $labels.job }} is {{ $value | humanizeDuration }} behind"
          runbook: docs/monitoring.md#controllerlagging

  - name: quorate-nodes
    rules:
      - alert: ScrapeProblem
        expr: up{job=~"quorate.*"} == 0
        for: 2m
        labels:
          severity: page
        annotations:
          summary: "{{ $labels.instance }} does not answer"
          runbook: docs/monitoring.md#scrapeproblem
      - alert: RestartsTooOften
        expr: changes(process_start_time_seconds{job=~"quorate.*"}[30m]) > 3
        labels:
          severity: warn
        annotations:
          summary: "{{ $labels.instance }} started {{ $value }} times in 30 minutes"
          runbook: docs/monitoring.md#restartstoooften
      - alert: DamagedData
        expr: increase(quorate_damage_found_total[1h]) > 0
        labels:
          severity: page
        annotations:
          summary: "{{ $labels.instance }} found damaged records on its disks"
          runbook: docs/monitoring.md#damageddata
      - alert: LogDirectoryFailed
        expr: kafka_log_logmanager_offlinelogdirectorycount > 0 or quorate_log_directories_unreadable > 0
        labels:
          severity: page
        annotations:
          summary: "{{ $labels.instance }} runs without {{ $value }} of its log directories"
          runbook: docs/monitoring.md#logdirectoryfailed
      - alert: DiskStalled
        expr: quorate_disk_stall_seconds > 60
        labels:
          severity: page
        annotations:
          summary: "a disk of {{ $labels.instance }} has not responded for {{ $value | humanizeDuration }}"
          runbook: docs/monitoring.md#diskstalled
      - alert: KafkaRunningOutOfSpace
        expr: quorate_log_directory_free_bytes / quorate_log_directory_size_bytes < 0.05
        labels:
          severity: page
        annotations:
          summary: "{{ $labels.directory }} of {{ $labels.instance }} has {{ $value | humanizePercentage }} left"
          runbook: docs/monitoring.md#kafkarunningoutofspace
      - alert: SpaceIsLow
        expr: quorate_log_directory_free_bytes / quorate_log_directory_size_bytes < 0.15
        for: 10m
        labels:
          severity: warn
        annotations:
          summary: "{{ $labels.directory }} of {{ $labels.instance }} has {{ $value | humanizePercentage }} left"
          runbook: docs/monitoring.md#kafkarunningoutofspace
      - alert: SlowDisk
        expr: >-
          histogram_quantile(0.99,
          sum by (job, instance, le) (rate(quorate_disk_sync_seconds_bucket[5m]))) > 0.2
        for: 10m
        labels:
          severity: warn
        annotations:
          summary: "one sync in a hundred takes {{ $value | humanizeDuration }} on {{ $labels.instance }}"
          runbook: docs/monitoring.md#slowdisk
      - alert: CertificateEnds
        expr: quorate_certificate_end_seconds - time() < 30 * 24 * 3600
        labels:
          severity: warn
        annotations:
          summary: "the certificate of {{ $labels.listener }} on {{ $labels.instance }} ends in {{ $value | humanizeDuration }}"
          runbook: docs/monitoring.md#certificateends
      - alert: CertificateNotRenewed
        expr: quorate_certificate_not_renewed == 1
        for: 5m
        labels:
          severity: warn
        annotations:
          summary: "{{ $labels.instance }} cannot use the new certificate of {{ $labels.listener }}"
          runbook: docs/monitoring.md#certificatenotrenewed

  - name: quorate-consumers
    rules:
      - alert: ConsumerLag
        expr: max by (job, consumergroup, topic) (quorate_consumergroup_lag_seconds) > 600
        for: 5m
        labels:
          severity: warn
        annotations:
          summary: "{{ $labels.consumergroup }} is {{ $value | humanizeDuration }} behind in {{ $labels.topic }}"
          runbook: docs/monitoring.md#consumerlag
      - alert: ConsumerLagUnknown
        expr: quorate_metrics_left_out{kind="group_offsets_in_sums"} > 0
        for: 5m
        labels:
          severity: warn
        annotations:
          summary: "{{ $labels.instance }} reports no lag for {{ $value }} group offsets"
          runbook: docs/monitoring.md#consumerlagunknown
