/** The rows of reasons.ts for what other commands than a deploy print, and for the notes of `swarm status`. */
export const COMMAND_WARNING_REASONS = {
  'Other commands': {
    order_now_stop_first: 'A service that has got data now stops its old task first. That is the safe order.',
    import_without_stack_file:
      'An import cannot tell which variables must be plain, so it seals them. A deploy that needs one plain is refused.',
    sealed_variable_misplaced: 'A sealed variable is where only a plain one can be. The next deploy is refused.',
    stored_compose_file: 'A stored `COMPOSE_FILE` chooses no files. A deploy that lacks one of them asks.',
    imported_value_derived: 'An imported value has what the file gives now. It changes only when a user sets it.',
    build_reads_env_file: 'A build may read an imported file. A deploy that builds without those values asks.',
    import_unchecked: 'An import cannot be compared with the stack file. It changes no service.',
    import_changes_value:
      'A stored value differs from what the checkout gives. No service changes until a deploy, whose plan shows it.',
    import_replaces_file:
      'Deploys read the stored variables instead of the file. One that would lose a value is refused.',
    sealing_changes_rule: 'A rule cannot read a sealed value. No service changes until a deploy, whose plan shows it.',
    image_unresolved:
      'A registry has not said which image a tag names. A service keeps its digest, or its nodes pull the tag, as in Docker Swarm.',
    flag_matches_nothing:
      'A flag that removes something has found nothing. The service stays as it is in that respect.',
    credentials_unused: 'Credentials in the environment are not used for this connection. They are sent nowhere.',
    build_unlimited:
      "A commit's build has no limits on an old engine. At worst, the node's tasks slow down, or one is restarted.",
    emulator_unknown: 'A node may lack the emulator for an image. Its tasks then fail visibly.',
    image_not_copied: 'A node has not got an image. It gets it from the managers before a task starts there.',
    layers_not_stored: 'Each node gets a whole image from this machine. That costs only time.',
    context_overridden: 'A variable takes precedence over the context. A deploy names the swarm that it goes to.',
    purge_pending: 'A node purges its lines when it is back. The command fails, so a script notices.',
    migration_difference:
      'Something of the Docker Swarm is not taken over. The saved file and all volumes stay as they are.',
    secret_not_saved: 'A secret from a driver has no one value. Services that use it cannot start without it.',
    update_unfinished_at_save: 'An unfinished update is completed in the new swarm, as it would be in the old one.',
    revision_loses_payload:
      'A rollback would need a removed secret or config. It is then refused, and a leaked secret must be removable.',
    route_state_unknown: 'The state of routes cannot be read. The change itself has succeeded.',
    task_report: 'A list repeats what an engine or a readiness check says about a task. It changes nothing.',
    max_snapshots_ignored: '`--max-snapshots` has no effect. The state is as safe as without it.',
    timeline_outdated: 'A manager without a majority shows its own copy of the timeline. It changes nothing.',
    acme_email_missing:
      'An authority may refuse an account without an address. `status` then has the missing certificates.',
    encryption_unavailable:
      'Some nodes cannot encrypt. They send plain text only if the setting that was just chosen allows it.',
    web_ui_outdated: "Without a majority, the web UI shows one manager's copy. It cannot change anything then.",
    copy_report:
      'A finished copy may not be the one that tasks use. Its source stays, and so does what it has replaced.',
    run_removed_later: 'A one-off task is removed within a minute instead of at once.',
    stale_copy_source: 'The source of a copy is not the true copy. The user has named it, and the true copy stays.',
    manager_skipped: 'A manager does not answer, so the command uses another one.',
    manager_lost: 'A manager has stopped answering, so the command goes on at another one.',
    rollout_report: 'An engine or a check has a remark about new tasks. The exit code says whether they run.',
    image_content_replaced:
      "A node had another build of the same files under an image's name. Its running tasks keep that build.",
    requests_failed: 'Requests have failed during a change that is over. Their clients got an error.',
    following_stays_paused: 'New settings do not end a pause, so that they undo no rollback. `status` shows the pause.',
    command_paused_following:
      'A command has paused the following of a branch. That keeps its change, and a commit that waits raises an alert.',
    variable_awaits_commit:
      'A followed stack cannot be deployed now, which `status` shows. Its services keep their values until then.',
    release_faulty:
      'A release that has started crashes or answers with errors. `status` and an alert have it as a problem.',
    patch_incomplete: 'A patch cannot carry a part of an edit. The edit stays stored.',
    export_incomplete: 'An export lacks files that the managers do not store. The stack stays as it is.',
    move_preview_effect: 'A dry run names what a move would leave behind. It changes nothing.',
    move_effect: 'A move leaves a folder or another copy on the old node. Nothing is deleted.',
  },
  'Backups and restores': {
    backup_target_report: 'A target works, but is on the same disk, or was not cleaned up. No backup is lost by that.',
    set_problem: 'A list repeats a problem of backup sets, which `status` and an alert have too.',
    manager_restore_report:
      'After a restore of the managers, tasks wait until the nodes have said who has the newest data.',
    exec_off_fails_backups:
      'Backups need commands that are now forbidden. They fail, and `status` and an alert say so.',
    backup_problem: 'A list repeats a problem of backups, which `status` and an alert have too.',
    backups_of_other_cluster: "Another cluster's backups are about to be deleted. The command then asks.",
    set_report:
      'A backup or restore names what it has left out or not cleaned up. A set that lacks data is marked as partial, and its restore needs consent.',
    node_restore_report:
      "The plan that brings back a lost host's data names what will differ. It asks if a task may still write, and deletes nothing.",
    restore_plan_report:
      'The plan of a restore names what will differ. It asks before it replaces data, which it then sets aside.',
  },
  'Hosts and nodes': {
    join_flags_unused: 'Hosts that are members already keep their settings. Nothing changes there.',
    new_node_version_differs: 'A new node runs another version. The swarm uses only what all of them know.',
    log_unlimited: 'A container has no limit for its log. `status` and an alert come before the disk is full.',
    node_refused: 'A list repeats why a node is down. `status` has it as a problem.',
    node_notice: "A list repeats a node's notice. `status` has it as a problem.",
    node_proxy_problem: 'A list repeats why a proxy does not serve. `status` has it as a problem.',
    versions_differ: 'Nodes run different versions. The swarm uses only what all of them know.',
    site_certificate_state: 'A list repeats that a certificate is late. `status` has it as a problem.',
    drain_move_effect: 'A move before a drain leaves a folder or a copy behind. Nothing is deleted.',
    node_removal_effect: 'A removed node keeps its containers and data. The loss of an only copy is a question.',
    node_change_effect: "Tasks wait for a node's data, or leave data that is theirs alone. Nothing is deleted.",
    init_report:
      'A new swarm has found leftovers, or tasks wait for data, or its address may be unreachable. Nothing is deleted.',
    recovery_key_missing:
      'A new swarm could not issue its recovery key. It has no data yet, and a command issues it later.',
    docker_socket_taken: "Another program has the Docker API's socket. Commands that need it fail.",
    join_report: 'A host has leftovers of a former swarm, or its tunnels are untested. Nothing is deleted or leaks.',
    leave_report: 'Volumes, folders and images stay on a host that has left. Nothing is deleted.',
    manager_locked: 'A restarted manager is locked. Its containers run on, and `status` has it as a problem.',
    daemon_error: 'A restarted daemon reports an error, which `status` has as a problem.',
    images_not_renewed:
      'HAProxy and restic keep their versions after an upgrade. `status` says when a newer one exists.',
    node_left_out: 'A command for all nodes skips one that does not answer. Nothing changes there.',
    daemon_flags_unused: 'A daemon that runs already keeps its options.',
    host_check_finding: 'A host lacks something optional. What a node needs is refused instead.',
    ssh_label_missing: 'A node lacks the label with its SSH address. Later commands use its own address.',
    optional_steps_skipped: 'Optional changes of a host are left out. Without a required one, the command fails.',
    preparation_step_skipped: 'A distribution lacks a package. The check of the host decides whether it can be a node.',
    proxy_ports_closed: 'A firewall keeps visitors out. `status` has it as a problem once there is a route.',
    proxy_ports_not_opened: 'A firewall could not be opened, so it lets nobody in.',
    firewall_not_inspected: 'Other nodes may have a firewall. The test of the paths, and `status`, show that.',
    nodejs_source_failed: 'One source of Node.js has failed, and the next is tried. Checksums are verified for each.',
    paths_not_tested: 'The paths of a node were not tested now. The nodes watch them, and `status` shows a broken one.',
    path_broken: 'Packets between two nodes do not arrive. `status` has it as a problem.',
  },
  'Notes of status': {
    recent_outage: 'The swarm was down, and is back. A user who checks in the morning should know.',
    two_managers: 'The loss of either manager ends the quorum. Containers then run on, and no data is lost.',
    revision_image_lost: 'No node has the image of an earlier revision. A rollback to it is refused.',
    system_image_outdated:
      'HAProxy or restic has a newer image. A renewal is for a time that an administrator chooses.',
    tunnel_detour: 'A tunnel uses another address of its peer. It is still encrypted.',
    node_degraded: 'A node lacks an optional feature of the kernel. Networks work without it.',
    proxy_restricted: 'A firewall lets only some visitors in, which may be intended.',
    nobody_alerted: 'No channel gets alerts. `status` and the web UI still show each problem.',
    tasks_uneven: 'Tasks are spread unevenly. All of them serve.',
  },
} as const;
