# What to wake somebody for; docs/OPERATIONS.md says what each alarm means and what to do. For Prometheus' rule_files.
# Its job is called checkpoint; with several clusters each has a job of its own, checkpoint-NAME, or its targets a label cluster.
groups:
  - name: checkpoint
    rules:
      # last_over_time bridges the failed scrapes of a host that exits again and again; each of them would reset "for".
      - alert: CheckpointDoesNotServe
        expr: last_over_time(checkpoint_serving[1m]) == 0
        for: 30s
        annotations: { summary: "{{ $labels.instance }} does not serve: it cannot start, hangs, is cut off, or too many other hosts are dead" }
      - alert: CheckpointDown
        expr: up{job=~"checkpoint.*"} == 0
        for: 30s
        annotations: { summary: "{{ $labels.instance }} is dead or hangs, or its HTTP endpoint is off" }
      - alert: CheckpointRestarts
        expr: changes(process_start_time_seconds{job=~"checkpoint.*"}[15m]) > 2
        annotations: { summary: "{{ $labels.instance }} was restarted {{ $value }} times in 15 minutes" }
      # A target that service discovery has dropped has no "up" at all.
      - alert: CheckpointAbsent
        expr: >-
          absent(up{job=~"checkpoint.*"})
          or (group by (job, cluster) (last_over_time(up{job=~"checkpoint.*"}[1d])) unless group by (job, cluster) (up{job=~"checkpoint.*"}))
        for: 1m
        annotations: { summary: "Prometheus has no host to scrape {{- with $labels.job }} in the job {{ . }}{{ end }}" }
      - alert: CheckpointHostMissing
        expr: >-
          checkpoint_view_hosts < on (job, cluster) group_left count by (job, cluster) (up{job=~"checkpoint.*"})
          or (checkpoint_view_hosts and on (job, cluster, instance) checkpoint_host_missing)
        for: 5m
        annotations:
          summary: >-
            Checkpoints have fewer replicas than there are hosts. Not in the view of {{ $labels.instance }}:
            {{- range printf "checkpoint_host_missing{instance='%s'}" $labels.instance | query }} {{ .Labels.node }}{{ else }} a host that it has not seen{{ end }}
      - alert: CheckpointTakeover
        expr: max by (job) (increase(checkpoint_takeover_seconds_count{phase="start"}[5m])) > 0
        labels: { severity: info }
        annotations: { summary: "A host failed in the last 5 minutes, and the others took over; it may be back already" }
      - alert: CheckpointViewsChange
        expr: changes(checkpoint_view_number[10m]) > 4
        annotations: { summary: "Hosts fail and rejoin repeatedly" }
      - alert: CheckpointHostSilent
        expr: >-
          increase(checkpoint_heartbeat_gap_seconds_count[10m])
          - ignoring(le) increase(checkpoint_heartbeat_gap_seconds_bucket{le="0.5"}[10m]) > 0
        annotations: { summary: "In the last 10 minutes {{ $labels.instance }} got no heartbeat from {{ $labels.host }} for more than 0.5 s" }
      - alert: CheckpointCommitsStuck
        expr: max by (job, cluster, host) (checkpoint_commits_stuck) == 1
        annotations: { summary: "Commits are stuck, because they wait for {{ $labels.host }}; check its disk and its network" }
      - alert: CheckpointLinkSlow
        expr: max by (job, cluster) (checkpoint_link_slow) == 1
        for: 1m
        annotations: { summary: "A slow link between two hosts delays the commits; 'checkpoint status' names them" }
      - alert: CheckpointHostSlow
        expr: max by (job, cluster) (checkpoint_host_slow) == 1
        annotations: { summary: "A host slows the cluster, has left for that reason, or is on probation; 'checkpoint status' says why" }
      - alert: CheckpointLimitNear
        expr: max by (job, cluster) (checkpoint_sections_fill_ratio) >= 0.8
        for: 1m
        annotations: { summary: "A checkpoint uses {{ $value | humanizePercentage }} of its MaxSections; 'checkpoint status' names it" }
      - alert: CheckpointLimitReached
        expr: max by (job, cluster) (checkpoint_limit_reached) == 1
        annotations: { summary: "A limit of a checkpoint refuses writes; 'checkpoint status' names both" }
      - alert: CheckpointChangesMissed
        expr: checkpoint_changes_missed == 1
        annotations: { summary: "A C program at {{ $labels.instance }} has missed callbacks; 'checkpoint status' there names it" }
      - alert: CheckpointClientsRefused
        expr: checkpoint_clients_refused == 1
        annotations: { summary: "{{ $labels.instance }} refuses new clients; its log names the program that has the most" }
      - alert: CheckpointSocketLost
        expr: checkpoint_socket_lost == 1
        annotations: { summary: "No program can connect to the local socket of {{ $labels.instance }}; its log says why" }
      - alert: CheckpointMemory
        expr: checkpoint_memory_used_bytes / checkpoint_memory_limit_bytes > 0.8
        annotations: { summary: "{{ $labels.instance }} will soon refuse growth with NO_RESOURCES" }
      - alert: CheckpointJournalAway
        expr: last_over_time(checkpoint_journal_away[1m]) == 1
        for: 1m
        annotations: { summary: "{{ $labels.instance }} cannot write its journal: failovers wait, and with SQLite or PostgreSQL also creates and unlinks" }
      - alert: CheckpointJournalDegraded
        expr: checkpoint_journal_degraded == 1
        for: 1m
        annotations: { summary: "{{ $labels.instance }} finds etcd without a member, without quorum or with an alarm; 'checkpoint status' says which" }
      - alert: CheckpointJournalBehind
        expr: checkpoint_journal_behind == 1 or increase(checkpoint_journal_losses_total[15m]) > 0
        annotations: { summary: "{{ $labels.instance }} has found its journal without the newest view; 'checkpoint status' says whether it is repaired" }
      - alert: CheckpointSecondCluster
        expr: checkpoint_second_cluster == 1
        annotations: { summary: "{{ $labels.instance }} does not serve because one of its seeds serves another cluster" }
      - alert: CheckpointStoreFailing
        expr: checkpoint_store_failing == 1
        annotations: { summary: "{{ $labels.instance }} cannot write its store, or is far behind; 'checkpoint status' says why and how far" }
      - alert: CheckpointStoreMissing
        expr: checkpoint_stores_missing > 0
        for: 1m
        annotations: { summary: "{{ $labels.instance }} waits for the store of another host; 'checkpoint status' names it" }
      - alert: CheckpointCertificateExpires
        expr: (checkpoint_certificate_expiry_timestamp_seconds > 0) - time() < 14 * 86400
        annotations: { summary: "The certificate of {{ $labels.instance }}, or its authority, expires within 14 days; the host picks up renewed files by itself" }
      - alert: CheckpointClocksDiffer
        expr: checkpoint_clocks_differ == 1
        for: 1m
        annotations: { summary: "{{ $labels.instance }} finds the hosts' clocks more than a second apart, so a failover could end locks early" }
      - alert: CheckpointUsersDiffer
        expr: checkpoint_users_differ == 1
        for: 5m
        annotations: { summary: "{{ $labels.instance }} finds different Redis users on the hosts, so clients may be refused after a failover" }
      - alert: CheckpointMirrorBehind
        expr: max by (job, cluster, mirror) (checkpoint_mirror_behind) == 1
        for: 1m
        annotations: { summary: "The mirror {{ $labels.mirror }} lags, so the loss of its site would cost more; 'checkpoint status' says why" }
      - alert: CheckpointMirrorKept
        expr: max by (job, cluster, mirror) (checkpoint_mirror_kept) == 1
        annotations: { summary: "The mirror {{ $labels.mirror }} may have the last copy of some checkpoints" }
      - alert: CheckpointMirrorKeptFull
        expr: max by (job, cluster, mirror) (checkpoint_mirror_kept_full) == 1
        annotations: { summary: "The mirror {{ $labels.mirror }} has no room to keep what the cluster loses next" }
      - alert: CheckpointMirrorPromoted
        expr: max by (job, cluster, mirror) (checkpoint_mirror_promoted) == 1
        annotations: { summary: "The mirror {{ $labels.mirror }} is promoted, so programs must use only one of the two sites" }
      - alert: CheckpointLost
        expr: max by (job, cluster) (checkpoint_last_loss_checkpoints > 0 and time() - checkpoint_last_loss_timestamp_seconds < 3600)
        annotations: { summary: "{{ $value }} checkpoints were lost with their last replica; 'checkpoint status' says when, and names some" }
      - alert: CheckpointSetAside
        expr: checkpoint_checkpoints_set_aside > 0
        annotations: { summary: "{{ $labels.instance }} has quarantined a replica after an internal error" }
      - alert: CheckpointReplicasDiffer
        expr: checkpoint_replica_differences_total > 0
        annotations: { summary: "{{ $labels.instance }} has found replicas with different content; 'checkpoint verify' names the checkpoints" }
      - alert: CheckpointCallsFail
        expr: rate(checkpoint_call_seconds_count{code=~"TIMEOUT|NO_RESOURCES|NO_MEMORY|LIBRARY"}[5m]) > 0
        for: 5m
        annotations: { summary: "{{ $labels.call }} at {{ $labels.instance }} ends with {{ $labels.code }}" }
      # A command has no series before its first refusal, which increase() would therefore miss.
      - alert: CheckpointRedisRefusals
        expr: >-
          increase(checkpoint_redis_refusals_total[10m]) > 0
          or (checkpoint_redis_refusals_total unless last_over_time(checkpoint_redis_refusals_total[1d] offset 10m))
        annotations: { summary: "{{ $labels.instance }} has refused {{ $labels.command }} of the Redis user {{ $labels.user }}; 'checkpoint status' says why" }
      - alert: CheckpointRedisDatabaseFull
        expr: max by (job, cluster, user, db, limit) (checkpoint_redis_database_fill_ratio) >= 0.8
        for: 1m
        annotations:
          summary: >-
            Database {{ $labels.db }} of the Redis user {{ $labels.user }} has reached {{ $value | humanizePercentage }}
            of the limit of its {{ $labels.limit }}; 'checkpoint status' says what to do
      - alert: CheckpointRedisLoginsFail
        expr: increase(checkpoint_redis_failed_logins_total[5m]) > 0
        for: 10m
        annotations: { summary: "Redis clients keep failing to log in at {{ $labels.instance }}" }
      - alert: CheckpointRedisUsersFileBroken
        expr: checkpoint_redis_users_file_broken == 1
        for: 1m
        annotations: { summary: "{{ $labels.instance }} cannot use its file of Redis users, and could not start again" }
      - alert: CheckpointRedisCertificateExpires
        expr: (checkpoint_redis_certificate_expiry_timestamp_seconds > 0) - time() < 14 * 86400
        annotations: { summary: "The certificate that {{ $labels.instance }} shows to Redis clients expires within 14 days" }
      # Relays need their own job, checkpoint-relays, because CheckpointHostMissing takes each target of the hosts' job for a host.
      - alert: CheckpointRelayNotReady
        expr: last_over_time(checkpoint_relay_ready[1m]) == 0
        for: 30s
        annotations: { summary: "The relay {{ $labels.instance }} cannot serve new clients; its /readyz says why" }
      - alert: CheckpointRelayCertificateRefused
        expr: checkpoint_relay_certificate_refused == 1
        annotations: { summary: "The hosts refuse the renewed certificate of the relay {{ $labels.instance }}; do not restart it" }
