# promtool test rules: each alarm fires after its time, and not before. What is quiet in the first test is quiet for all of them.
rule_files: [../../../packaging/prometheus-alerts.yml]
evaluation_interval: 15s
tests:
  - name: Three hosts that serve
    interval: 15s
    input_series:
      - { series: 'up{job="checkpoint", instance="a"}', values: "1x80" }
      - { series: 'up{job="checkpoint", instance="b"}', values: "1x80" }
      - { series: 'up{job="checkpoint", instance="c"}', values: "1x80" }
      - { series: 'checkpoint_serving{job="checkpoint", instance="a"}', values: "1x80" }
      - { series: 'checkpoint_view_hosts{job="checkpoint", instance="a"}', values: "3x80" }
      - { series: 'checkpoint_view_number{job="checkpoint", instance="a"}', values: "7x80" }
      - { series: 'checkpoint_takeover_seconds_count{job="checkpoint", instance="a", phase="start"}', values: "2x80" }
      - { series: 'checkpoint_heartbeat_gap_seconds_count{job="checkpoint", instance="a", host="b"}', values: "0+150x80" }
      - { series: 'checkpoint_heartbeat_gap_seconds_bucket{job="checkpoint", instance="a", host="b", le="0.5"}', values: "0+150x80" }
      - { series: 'checkpoint_memory_used_bytes{job="checkpoint", instance="a"}', values: "79x80" }
      - { series: 'checkpoint_memory_limit_bytes{job="checkpoint", instance="a"}', values: "100x80" }
      - { series: 'checkpoint_journal_away{job="checkpoint", instance="a"}', values: "0x80" }
      - { series: 'checkpoint_checkpoints_set_aside{job="checkpoint", instance="a"}', values: "0x80" }
      - { series: 'checkpoint_call_seconds_count{job="checkpoint", instance="a", call="open", code="NOT_EXIST"}', values: "0+1x80" }
    promql_expr_test:
      - { expr: "count(ALERTS) or vector(0)", eval_time: 20m, exp_samples: [{ labels: "{}", value: 0 }] }

  - name: A host loses its lease and another one dies, after a minute
    interval: 15s
    input_series:
      - { series: 'up{job="checkpoint", instance="a"}', values: "1x80" }
      - { series: 'up{job="checkpoint", instance="b"}', values: "1x3 0x76" }
      - { series: 'checkpoint_serving{job="checkpoint", instance="a"}', values: "1x3 0x76" }
    promql_expr_test:
      - { expr: 'ALERTS{alertstate="firing"}', eval_time: 1m15s, exp_samples: [] }
      - expr: 'ALERTS{alertstate="firing"}'
        eval_time: 1m30s
        exp_samples:
          - { labels: 'ALERTS{alertname="CheckpointDoesNotServe", alertstate="firing", instance="a", job="checkpoint"}', value: 1 }
          - { labels: 'ALERTS{alertname="CheckpointDown", alertstate="firing", instance="b", job="checkpoint"}', value: 1 }

  - name: The view lacks a host for five minutes, hosts come and go, one is silent for 0.7 s
    interval: 15s
    input_series:
      - { series: 'up{job="checkpoint", instance="a"}', values: "1x80" }
      - { series: 'up{job="checkpoint", instance="b"}', values: "1x80" }
      - { series: 'checkpoint_view_hosts{job="checkpoint", instance="a"}', values: "1x80" }
      - { series: 'checkpoint_view_number{job="checkpoint", instance="b"}', values: "1 2 3 4 5 6x75" }
      - { series: 'checkpoint_heartbeat_gap_seconds_count{job="checkpoint", instance="b", host="a"}', values: "0 100x79" }
      - { series: 'checkpoint_heartbeat_gap_seconds_bucket{job="checkpoint", instance="b", host="a", le="0.5"}', values: "0 99x79" }
    promql_expr_test:
      - expr: 'count by (alertname, instance) (ALERTS{alertstate="firing"})'
        eval_time: 4m45s
        exp_samples:
          - { labels: '{alertname="CheckpointViewsChange", instance="b"}', value: 1 }
          - { labels: '{alertname="CheckpointHostSilent", instance="b"}', value: 1 }
      - expr: 'count by (alertname, instance) (ALERTS{alertstate="firing"})'
        eval_time: 5m
        exp_samples:
          - { labels: '{alertname="CheckpointViewsChange", instance="b"}', value: 1 }
          - { labels: '{alertname="CheckpointHostSilent", instance="b"}', value: 1 }
          - { labels: '{alertname="CheckpointHostMissing", instance="a"}', value: 1 }
      - { expr: 'ALERTS{alertname!="CheckpointHostMissing"}', eval_time: 15m, exp_samples: [] }

  - name: Memory runs out, the journal is away, a checkpoint is set aside, calls fail
    interval: 15s
    input_series:
      - { series: 'up{job="checkpoint", instance="a"}', values: "1x80" }
      - { series: 'checkpoint_memory_used_bytes{job="checkpoint", instance="a"}', values: "81x80" }
      - { series: 'checkpoint_memory_limit_bytes{job="checkpoint", instance="a"}', values: "100x80" }
      - { series: 'checkpoint_journal_away{job="checkpoint", instance="a"}', values: "1x80" }
      - { series: 'checkpoint_checkpoints_set_aside{job="checkpoint", instance="a"}', values: "1x80" }
      - { series: 'checkpoint_call_seconds_count{job="checkpoint", instance="a", call="open", code="TIMEOUT"}', values: "0+1x80" }
    promql_expr_test:
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 45s
        exp_samples:
          - { labels: '{alertname="CheckpointMemory"}', value: 1 }
          - { labels: '{alertname="CheckpointSetAside"}', value: 1 }
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 6m
        exp_samples:
          - { labels: '{alertname="CheckpointMemory"}', value: 1 }
          - { labels: '{alertname="CheckpointSetAside"}', value: 1 }
          - { labels: '{alertname="CheckpointJournalAway"}', value: 1 }
          - { labels: '{alertname="CheckpointCallsFail"}', value: 1 }

  - name: A host is killed and is back within 30 s; another one dies for good
    interval: 15s
    input_series:
      - { series: 'up{job="checkpoint", instance="a"}', values: "1x80" }
      - { series: 'up{job="checkpoint", instance="b"}', values: "1 1 0 1x77" }
      - { series: 'up{job="checkpoint", instance="c"}', values: "1x80" }
      - { series: 'checkpoint_takeover_seconds_count{job="checkpoint", instance="a", phase="start"}', values: "0 0 1x78" }
      - { series: 'checkpoint_takeover_seconds_count{job="checkpoint", instance="c", phase="start"}', values: "0 0 1x78" }
      - { series: 'checkpoint_view_hosts{job="checkpoint", instance="a"}', values: "3x40 2x40" }
      - { series: 'checkpoint_view_hosts{job="checkpoint", instance="b"}', values: "3x40 2x40" }
      - { series: 'checkpoint_host_missing{job="checkpoint", instance="a", host="c.example:4711", node="ckpt-c"}', values: "_x41 1x40" }
    promql_expr_test:
      - expr: 'ALERTS{alertstate="firing"}'
        eval_time: 1m
        exp_samples: [{ labels: 'ALERTS{alertname="CheckpointTakeover", alertstate="firing", job="checkpoint", severity="info"}', value: 1 }]
      - { expr: 'ALERTS{alertstate="firing"}', eval_time: 6m, exp_samples: [] }
    alert_rule_test:
      - alertname: CheckpointHostMissing
        eval_time: 16m
        exp_alerts:
          - exp_labels: { job: checkpoint, instance: a }
            exp_annotations: { summary: "Checkpoints have fewer replicas than there are hosts. Not in the view of a: ckpt-c" }
          - exp_labels: { job: checkpoint, instance: b }
            exp_annotations: { summary: "Checkpoints have fewer replicas than there are hosts. Not in the view of b: a host that it has not seen" }

  - name: Two clusters in one Prometheus, told apart by their job or by a label; one of them lacks a host
    interval: 15s
    input_series:
      - { series: 'up{job="checkpoint", cluster="one", instance="a"}', values: "1x80" }
      - { series: 'up{job="checkpoint", cluster="two", instance="b"}', values: "1x80" }
      - { series: 'up{job="checkpoint", cluster="two", instance="c"}', values: "1x80" }
      - { series: 'up{job="checkpoint-three", instance="d"}', values: "1x80" }
      - { series: 'checkpoint_view_hosts{job="checkpoint", cluster="one", instance="a"}', values: "1x80" }
      - { series: 'checkpoint_view_hosts{job="checkpoint", cluster="two", instance="b"}', values: "1x80" }
      - { series: 'checkpoint_view_hosts{job="checkpoint-three", instance="d"}', values: "1x80" }
    promql_expr_test:
      - expr: 'count by (alertname, instance) (ALERTS{alertstate="firing"})'
        eval_time: 10m
        exp_samples: [{ labels: '{alertname="CheckpointHostMissing", instance="b"}', value: 1 }]

  - name: A host cannot reach its journal and exits again and again, so every other scrape fails
    interval: 15s
    input_series:
      - { series: 'up{job="checkpoint", instance="a"}', values: "1 0 1 0 1 0 1 0 1 0 1 0 1" }
      - { series: 'checkpoint_serving{job="checkpoint", instance="a"}', values: "0 stale 0 stale 0 stale 0 stale 0 stale 0 stale 0" }
      - { series: 'checkpoint_journal_away{job="checkpoint", instance="a"}', values: "1 stale 1 stale 1 stale 1 stale 1 stale 1 stale 1" }
    promql_expr_test:
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 2m15s
        exp_samples:
          - { labels: '{alertname="CheckpointDoesNotServe"}', value: 1 }
          - { labels: '{alertname="CheckpointJournalAway"}', value: 1 }

  - name: A host exits every minute, and serves whenever it is scraped
    interval: 15s
    input_series:
      - { series: 'up{job="checkpoint", instance="a"}', values: "1x20" }
      - { series: 'checkpoint_serving{job="checkpoint", instance="a"}', values: "1x20" }
      - { series: 'process_start_time_seconds{job="checkpoint", instance="a"}', values: "0x3 60x3 120x3 180x8" }
    promql_expr_test:
      - { expr: 'ALERTS{alertstate="firing"}', eval_time: 2m30s, exp_samples: [] }
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 3m
        exp_samples: [{ labels: '{alertname="CheckpointRestarts"}', value: 1 }]

  - name: Prometheus has never had a host to scrape
    interval: 15s
    input_series:
      - { series: 'up{job="node", instance="a"}', values: "1x20" }
    promql_expr_test:
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 2m
        exp_samples: [{ labels: '{alertname="CheckpointAbsent"}', value: 1 }]

  - name: Service discovery drops one host of a cluster, and all hosts of another
    interval: 15s
    input_series:
      - { series: 'up{job="checkpoint", instance="a"}', values: "1x40" }
      - { series: 'up{job="checkpoint", instance="b"}', values: "1x3 stale" }
      - { series: 'checkpoint_view_hosts{job="checkpoint", instance="a"}', values: "2x3 1x36" }
      - { series: 'checkpoint_host_missing{job="checkpoint", instance="a", host="b:4711", node="b"}', values: "_x4 1x36" }
      - { series: 'up{job="checkpoint-two", instance="c"}', values: "1x3 stale" }
    promql_expr_test:
      - expr: 'count by (alertname, job) (ALERTS{alertstate="firing"})'
        eval_time: 7m
        exp_samples:
          - { labels: '{alertname="CheckpointHostMissing", job="checkpoint"}', value: 1 }
          - { labels: '{alertname="CheckpointAbsent", job="checkpoint-two"}', value: 1 }

  - name: A start finds lost checkpoints after a minute; the alarm ends an hour later
    interval: 15s
    input_series:
      - { series: 'up{job="checkpoint", instance="a"}', values: "1x260" }
      - { series: 'checkpoint_last_loss_checkpoints{job="checkpoint", instance="a"}', values: "0x3 7x256" }
      - { series: 'checkpoint_last_loss_timestamp_seconds{job="checkpoint", instance="a"}', values: "0x3 60x256" }
    alert_rule_test:
      - { alertname: CheckpointLost, eval_time: 45s, exp_alerts: [] }
      - alertname: CheckpointLost
        eval_time: 1m
        exp_alerts:
          - exp_labels: { job: checkpoint }
            exp_annotations: { summary: "7 checkpoints were lost with their last replica; 'checkpoint status' says when, and names some" }
      - { alertname: CheckpointLost, eval_time: 62m, exp_alerts: [] }

  - name: A certificate comes within 14 days of its expiry, and is renewed; a host without TLS has none
    interval: 1m
    input_series:
      - { series: 'checkpoint_certificate_expiry_timestamp_seconds{job="checkpoint", instance="a"}', values: "1209700x4 9000000x4" }
      - { series: 'checkpoint_certificate_expiry_timestamp_seconds{job="checkpoint", instance="b"}', values: "0x9" }
    alert_rule_test:
      - { alertname: CheckpointCertificateExpires, eval_time: 1m, exp_alerts: [] }
      - alertname: CheckpointCertificateExpires
        eval_time: 3m
        exp_alerts:
          - exp_labels: { job: checkpoint, instance: a }
            exp_annotations: { summary: "The certificate of a, or its authority, expires within 14 days; the host picks up renewed files by itself" }
      - { alertname: CheckpointCertificateExpires, eval_time: 7m, exp_alerts: [] }

  - name: A journal loses a view and is repaired between two scrapes, and a host meets a second cluster
    interval: 15s
    input_series:
      - { series: 'up{job="checkpoint", instance="a"}', values: "1x80" }
      - { series: 'checkpoint_journal_behind{job="checkpoint", instance="a"}', values: "0x80" }
      - { series: 'checkpoint_journal_losses_total{job="checkpoint", instance="a"}', values: "0x3 1x76" }
      - { series: 'checkpoint_second_cluster{job="checkpoint", instance="a"}', values: "0x3 1x4 0x70" }
    promql_expr_test:
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 1m
        exp_samples:
          - { labels: '{alertname="CheckpointJournalBehind"}', value: 1 }
          - { labels: '{alertname="CheckpointSecondCluster"}', value: 1 }
      - { expr: "ALERTS", eval_time: 17m, exp_samples: [] }

  - name: A member of etcd is missing
    interval: 15s
    input_series:
      - { series: 'up{job="checkpoint", instance="a"}', values: "1x20" }
      - { series: 'checkpoint_journal_degraded{job="checkpoint", instance="a"}', values: "1x20" }
    promql_expr_test:
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 2m
        exp_samples:
          - { labels: '{alertname="CheckpointJournalDegraded"}', value: 1 }

  - name: A host finds replicas that differ
    interval: 15s
    input_series:
      - { series: 'up{job="checkpoint", instance="a"}', values: "1x20" }
      - { series: 'checkpoint_replica_differences_total{job="checkpoint", instance="a"}', values: "0x3 1x16" }
    promql_expr_test:
      - { expr: "ALERTS", eval_time: 30s, exp_samples: [] }
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 2m
        exp_samples:
          - { labels: '{alertname="CheckpointReplicasDiffer"}', value: 1 }

  - name: A store fails, and a restore waits for another
    interval: 15s
    input_series:
      - { series: 'up{job="checkpoint", instance="a"}', values: "1x20" }
      - { series: 'checkpoint_store_failing{job="checkpoint", instance="a"}', values: "0x3 1x16" }
      - { series: 'checkpoint_stores_missing{job="checkpoint", instance="a"}', values: "1x20" }
    promql_expr_test:
      - { expr: 'ALERTS{alertstate="firing"}', eval_time: 30s, exp_samples: [] }
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 2m
        exp_samples:
          - { labels: '{alertname="CheckpointStoreFailing"}', value: 1 }
          - { labels: '{alertname="CheckpointStoreMissing"}', value: 1 }

  - name: The first refusal of a Redis command counts, and so does a later one
    interval: 1m
    input_series:
      - { series: 'up{job="checkpoint", instance="a"}', values: "1x40" }
      - { series: 'checkpoint_redis_refusals_total{job="checkpoint", instance="a", user="shop", command="pfadd"}', values: "_x5 1x20 2x10" }
    promql_expr_test:
      - { expr: 'count(ALERTS{alertname="CheckpointRedisRefusals"})', eval_time: 6m, exp_samples: [{ labels: "{}", value: 1 }] }
      - { expr: "ALERTS", eval_time: 20m, exp_samples: [] }
      - { expr: 'count(ALERTS{alertname="CheckpointRedisRefusals"})', eval_time: 30m, exp_samples: [{ labels: "{}", value: 1 }] }

  - name: Redis has trouble at host a; a full cache, a database without a limit, and one mistyped password at host b are no trouble
    interval: 1m
    input_series:
      - { series: 'up{job="checkpoint", instance="a"}', values: "1x20" }
      - { series: 'checkpoint_redis_database_fill_ratio{job="checkpoint", instance="a", user="shop", db="0", limit="key"}', values: "0.81x20" }
      - { series: 'checkpoint_redis_database_fill_ratio{job="checkpoint", instance="b", user="shop", db="0", limit="key"}', values: "0.81x20" }
      - { series: 'checkpoint_redis_database_fill_ratio{job="checkpoint", instance="a", user="shop", db="1", limit="key"}', values: "0.79x20" }
      - { series: 'checkpoint_redis_failed_logins_total{job="checkpoint", instance="a"}', values: "0+1x20" }
      - { series: 'checkpoint_redis_failed_logins_total{job="checkpoint", instance="b"}', values: "0x12 1x7" }
      - { series: 'checkpoint_redis_users_file_broken{job="checkpoint", instance="a"}', values: "1x20" }
      - { series: 'checkpoint_redis_certificate_expiry_timestamp_seconds{job="checkpoint", instance="a"}', values: "1209900x20" }
      - { series: 'checkpoint_redis_certificate_expiry_timestamp_seconds{job="checkpoint", instance="b"}', values: "0x20" }
    promql_expr_test:
      - { expr: 'ALERTS{alertstate="firing"}', eval_time: 30s, exp_samples: [] }
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 15m
        exp_samples:
          - { labels: '{alertname="CheckpointRedisDatabaseFull"}', value: 1 }
          - { labels: '{alertname="CheckpointRedisLoginsFail"}', value: 1 }
          - { labels: '{alertname="CheckpointRedisUsersFileBroken"}', value: 1 }
          - { labels: '{alertname="CheckpointRedisCertificateExpires"}', value: 1 }

  - name: One relay has no host and a refused certificate, and another is down; neither counts as a missing host
    interval: 15s
    input_series:
      - { series: 'up{job="checkpoint", instance="a"}', values: "1x40" }
      - { series: 'checkpoint_view_hosts{job="checkpoint", instance="a"}', values: "1x40" }
      - { series: 'up{job="checkpoint-relays", instance="r"}', values: "1x40" }
      - { series: 'up{job="checkpoint-relays", instance="s"}', values: "1x3 0x36" }
      - { series: 'checkpoint_relay_ready{job="checkpoint-relays", instance="r"}', values: "1x3 0x36" }
      - { series: 'checkpoint_relay_certificate_refused{job="checkpoint-relays", instance="r"}', values: "0x3 1x36" }
    promql_expr_test:
      - { expr: "ALERTS", eval_time: 30s, exp_samples: [] }
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 8m
        exp_samples:
          - { labels: '{alertname="CheckpointDown"}', value: 1 }
          - { labels: '{alertname="CheckpointRelayNotReady"}', value: 1 }
          - { labels: '{alertname="CheckpointRelayCertificateRefused"}', value: 1 }

  - name: A checkpoint comes near its MaxSections, on every host
    interval: 15s
    input_series:
      - { series: 'up{job="checkpoint", instance="a"}', values: "1x40" }
      - { series: 'checkpoint_view_hosts{job="checkpoint", instance="a"}', values: "3x40" }
      - { series: 'checkpoint_sections_fill_ratio{job="checkpoint", instance="a"}', values: "0.79x11 0.8x12 0.08x14" }
      - { series: 'checkpoint_sections_fill_ratio{job="checkpoint", instance="b"}', values: "0.79x11 0.8x12 0.08x14" }
    promql_expr_test:
      - { expr: "ALERTS", eval_time: 2m, exp_samples: [] }
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 5m
        exp_samples:
          - { labels: '{alertname="CheckpointLimitNear"}', value: 1 }
      - { expr: "ALERTS", eval_time: 8m, exp_samples: [] }

  - name: A limit of a checkpoint refuses writes
    interval: 15s
    input_series:
      - { series: 'up{job="checkpoint", instance="a"}', values: "1x40" }
      - { series: 'checkpoint_view_hosts{job="checkpoint", instance="a"}', values: "3x40" }
      - { series: 'checkpoint_limit_reached{job="checkpoint", instance="a"}', values: "0x3 1x36" }
    promql_expr_test:
      - { expr: "ALERTS", eval_time: 30s, exp_samples: [] }
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 2m
        exp_samples:
          - { labels: '{alertname="CheckpointLimitReached"}', value: 1 }

  - name: A C program has missed callbacks
    interval: 15s
    input_series:
      - { series: 'up{job="checkpoint", instance="a"}', values: "1x40" }
      - { series: 'checkpoint_view_hosts{job="checkpoint", instance="a"}', values: "3x40" }
      - { series: 'checkpoint_changes_missed{job="checkpoint", instance="a"}', values: "0x3 1x36" }
    promql_expr_test:
      - { expr: "ALERTS", eval_time: 30s, exp_samples: [] }
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 2m
        exp_samples:
          - { labels: '{alertname="CheckpointChangesMissed"}', value: 1 }

  - name: A host refuses clients, and has lost its socket
    interval: 15s
    input_series:
      - { series: 'up{job="checkpoint", instance="a"}', values: "1x40" }
      - { series: 'checkpoint_view_hosts{job="checkpoint", instance="a"}', values: "3x40" }
      - { series: 'checkpoint_clients_refused{job="checkpoint", instance="a"}', values: "0x3 1x36" }
      - { series: 'checkpoint_socket_lost{job="checkpoint", instance="a"}', values: "0x3 1x36" }
    promql_expr_test:
      - { expr: "ALERTS", eval_time: 30s, exp_samples: [] }
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 2m
        exp_samples:
          - { labels: '{alertname="CheckpointClientsRefused"}', value: 1 }
          - { labels: '{alertname="CheckpointSocketLost"}', value: 1 }

  - name: Two hosts report that commits wait for a slow third one, and each alert fires once
    interval: 15s
    input_series:
      - { series: 'up{job="checkpoint", instance="a"}', values: "1x40" }
      - { series: 'checkpoint_view_hosts{job="checkpoint", instance="a"}', values: "3x40" }
      - { series: 'checkpoint_commits_stuck{job="checkpoint", instance="a", host="b"}', values: "0x40" }
      - { series: 'checkpoint_commits_stuck{job="checkpoint", instance="a", host="c"}', values: "0x3 1x36" }
      - { series: 'checkpoint_commits_stuck{job="checkpoint", instance="b", host="c"}', values: "0x3 1x36" }
      - { series: 'checkpoint_link_slow{job="checkpoint", instance="a"}', values: "0x3 1x36" }
      - { series: 'checkpoint_link_slow{job="checkpoint", instance="b"}', values: "0x3 1x36" }
      - { series: 'checkpoint_host_slow{job="checkpoint", instance="a"}', values: "0x3 1x36" }
    promql_expr_test:
      - { expr: "ALERTS", eval_time: 30s, exp_samples: [] }
      - expr: 'count by (alertname, host) (ALERTS{alertstate="firing"})'
        eval_time: 8m
        exp_samples:
          - { labels: '{alertname="CheckpointCommitsStuck", host="c"}', value: 1 }
          - { labels: '{alertname="CheckpointLinkSlow"}', value: 1 }
          - { labels: '{alertname="CheckpointHostSlow"}', value: 1 }

  - name: Clocks and users differ, but the users only while a new file is copied to the host b
    interval: 1m
    input_series:
      - { series: 'up{job="checkpoint", instance="a"}', values: "1x10" }
      - { series: 'checkpoint_clocks_differ{job="checkpoint", instance="a"}', values: "0 1x9" }
      - { series: 'checkpoint_users_differ{job="checkpoint", instance="a"}', values: "0 1x9" }
      - { series: 'checkpoint_users_differ{job="checkpoint", instance="b"}', values: "0x5 1x2 0x2" }
    promql_expr_test:
      - expr: 'count by (alertname, instance) (ALERTS{alertstate="firing", alertname=~".*Differ"})'
        eval_time: 8m
        exp_samples:
          - { labels: '{alertname="CheckpointClocksDiffer", instance="a"}', value: 1 }
          - { labels: '{alertname="CheckpointUsersDiffer", instance="a"}', value: 1 }

  - name: Two hosts report a mirror that lags and is then promoted, and each alert fires once
    interval: 1m
    input_series:
      - { series: 'checkpoint_mirror_behind{job="checkpoint", instance="a", mirror="far"}', values: "1x9" }
      - { series: 'checkpoint_mirror_behind{job="checkpoint", instance="b", mirror="far"}', values: "1x9" }
      - { series: 'checkpoint_mirror_promoted{job="checkpoint", instance="a", mirror="far"}', values: "0x4 1x4" }
      - { series: 'checkpoint_mirror_promoted{job="checkpoint", instance="b", mirror="far"}', values: "0x4 1x4" }
    promql_expr_test:
      - expr: 'count by (alertname, mirror) (ALERTS{alertstate="firing", mirror="far"})'
        eval_time: 3m
        exp_samples:
          - { labels: '{alertname="CheckpointMirrorBehind", mirror="far"}', value: 1 }
      - expr: 'count by (mirror) (ALERTS{alertstate="firing", alertname="CheckpointMirrorPromoted"})'
        eval_time: 6m
        exp_samples:
          - { labels: '{mirror="far"}', value: 1 }

  - name: A mirror keeps an export, and the alert fires once for both sites
    interval: 1m
    input_series:
      - { series: 'checkpoint_mirror_kept{job="checkpoint", instance="a", mirror="far"}', values: "0x2 1x4" }
      - { series: 'checkpoint_mirror_kept{job="checkpoint", instance="b", mirror="far"}', values: "0x2 1x4" }
    promql_expr_test:
      - expr: 'count by (alertname) (ALERTS{alertstate="firing", mirror="far"})'
        eval_time: 4m
        exp_samples:
          - { labels: '{alertname="CheckpointMirrorKept"}', value: 1 }

  - name: A mirror's exports reach their bound
    interval: 1m
    input_series:
      - { series: 'checkpoint_mirror_kept_full{job="checkpoint", instance="a", mirror="far"}', values: "0x2 1x4" }
    promql_expr_test:
      - expr: 'count by (alertname) (ALERTS{alertstate="firing", mirror="far"})'
        eval_time: 4m
        exp_samples:
          - { labels: '{alertname="CheckpointMirrorKeptFull"}', value: 1 }
