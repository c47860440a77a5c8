/**
 * Every warning, with the reason why it may be one: it costs no data, no secret and no wrong result. Nobody reads a
 * warning in a pipeline. So where the product can do the right thing, it does that silently, and where only a person
 * can decide, it asks (model/questions/). A row says what happens, and then why that is safe to go on with.
 *
 * The keys of the outer object are the headings of docs/internals/warnings.md.
 */
export const WARNING_REASONS = {
  Services: {
    missing_dependency: 'A required dependency does not exist. The tasks wait, and the command shows that.',
    first_version_without_canary: 'A new service gets no canaries. There is no old version to protect.',
    host_port_stops_first: 'Two tasks cannot share a host port, so the old one stops first. That costs seconds.',
    short_update_monitor: 'A check fails later than the update watches. An unhealthy task is still replaced.',
    docker_socket_of_one_node:
      "Docker's socket shows one node. The service gets no more access than its file asks for.",
    ineffective_preference: 'A placement preference names no label. Tasks are spread by the default rules.',
    ineffective_rebalance: 'A job or a global service asks for rebalancing. Its tasks have nowhere to move.',
    impossible_constraint: 'No node can have the value of a constraint. Tasks wait visibly, or it excludes nothing.',
    tasks_stay_in_place: 'Stricter spreading applies to new tasks. The running ones go on serving.',
    unknown_alert_label: 'An alert label is misspelled. The default alerts stay on.',
    invalid_alert_label: 'An alert label has an invalid value. The default alerts stay on.',
    following_paused:
      'A change by hand pauses the following of a branch. That keeps the change, and `status` shows it.',
  },
  'Networks and routes': {
    node_cannot_encrypt: 'Some nodes cannot join an encrypted network. They get no tasks, and send no plain text.',
    unknown_network_option: 'A driver option is not known. The network works with its defaults.',
    ipam_option: 'An IPAM option has no effect. The network gets its addresses as usual.',
    multicast_address: 'Settings mention multicast, which stays on one node. The program may not use it at all.',
    interface_name: 'Settings mention `eth0`, which may be the ingress network. At worst, connections fail.',
    own_address_lookup: '`hostname -i` may give an address of the ingress network. At worst, connections fail.',
    misspelled_route_label: 'A label looks like that of routes. No route is made, so nothing is exposed.',
    first_route_restarts: 'A first route replaces the tasks, by an ordinary rolling update.',
    route_gives_outbound_access:
      'Tasks in internal networks can call out once they have a route. Nothing more can call in.',
    ingress_not_encrypted: 'Requests reach tasks in plain text. An administrator has turned encryption off for that.',
    ingress_addresses_lacking: 'The ingress network is full. New tasks wait, and the command shows that.',
    certificate_settings_differ:
      'Services disagree about the certificate of a host name, until the other is changed too.',
    route_overridden:
      'Another stack has a longer path or a more exact host name. It keeps the requests that it has now.',
    reserved_route_taken: 'A route of a removed stack is taken. A rollback of that stack is refused, and says why.',
    proxy_port_taken: 'A program has the port of the proxy. It keeps that port, and `route ls` shows the failure.',
    ready_check_speaks_http: 'A readiness check asks an HTTPS port by HTTP. The deploy then fails visibly.',
    inherited_maintenance_page: 'A host name still has a maintenance page. Visitors see it, and no request is served.',
    rate_limit_bypassed: 'A published port goes around a rate limit. The route is public, so no page is exposed.',
    rate_limit_dropped: 'A route loses its rate limit. Who may see its pages does not change.',
    name_of_several_services:
      'A name means services of several stacks. The change that made it so for a caller has asked, and full names stay exact.',
  },
  'Volumes and backups': {
    shadowed_volume:
      'A `VOLUME` of the image hides a folder of a named volume. The program is no known database. The slot keeps that data, and no backup succeeds without it.',
    replicas_on_one_host:
      'Replicas share a volume, so they run on its host, and wait if that is lost. All of them see the same files.',
    copy_per_node:
      'Tasks on several nodes each use the volume or host folder of their own node, as in Docker Swarm. It has no known data, and the program is no known database. A change asks before it splits or leaves data.',
    folder_writer_stays: 'Another service stays with a folder that a task leaves. The folder stays as it is.',
    task_leaves_folder:
      "A task moves to a host that has its own folder at that path. A folder's only user waits unless that host has a copy, and the files stay.",
    rival_folder_copies: 'A folder was written on several hosts. The copy that was used last is taken, and all stay.',
    task_leaves_volume:
      'A task moves away from a volume that is declared dispensable, or of which each replica happens to have its own. The files stay.',
    constraints_exclude_volume: 'Constraints exclude the node with the data. The task waits, and does not start empty.',
    constraints_exclude_shared_volume: 'Constraints exclude the node with a shared volume. The tasks wait for it.',
    sharers_have_no_node: 'No node suits all users of a shared volume. Some wait, and none gets a second copy.',
    shared_copy_chosen: '`x-shared` chooses one of several copies. The others are kept, and `volume use` takes one.',
    separate_volume_copy: 'Constraints keep two users of a volume name apart, as in Docker Swarm. No data is left.',
    orphan_keeps_volume: 'A service that the file no longer has keeps its mount. It goes on with the data that it has.',
    reader_gets_new_volume: 'A mount changes to a new volume, and one side is read-only. No write goes astray.',
    ineffective_sharing: '`x-shared` cannot apply to a volume. It is mounted as without the key.',
    ineffective_on_loss: '`x-on-loss` cannot apply to a volume, since no task is bound to one copy of it.',
    invalid_on_loss_label: 'The label for a lost host has an invalid value. The setting of the swarm applies.',
    second_server_exists: 'Two database servers already mount one directory. The second one waits, and does not start.',
    directory_with_two_writers:
      'Two programs write to one directory, as under Compose. Only a guess says that one is a server: a known second server is refused.',
    directory_of_other_stack:
      'Another stack writes to an external volume or a host folder, as the file asks. A second server, or a copy of its service, is refused.',
    data_may_be_left:
      'A mount changes, and only a guess says that the service needs the former files. Where that is known, the change asks. The files stay.',
    older_data_awaits_consent: 'A service still has a mount with older data. Its task waits until a user decides.',
    older_files: 'A mount returns to older files at a path that holds no data, such as a cache. The newer ones stay.',
    tmpfs_users_apart: 'No node suits all users of a tmpfs volume. Such a volume holds nothing that lasts.',
    restore_has_no_node: 'No other node could run a task after a restore. It waits for its host, with its data.',
    postgres_refuses_mount: 'PostgreSQL 18 will not start with the mount of older versions. It then writes nothing.',
    inherited_hostname: 'RabbitMQ has its data under the host name of an earlier task. The change keeps that name.',
    sealed_data_location:
      'A sealed variable hides where a database has its data. The data is mounted as written, and a deploy that would end its WAL archive is refused.',
    compose_shares_resource:
      'Another Compose project uses the same port, or files that no database owns, such as a media library. Projects do that on purpose. A port that would be taken away has its own question.',
    compose_anonymous_volume: 'Compose has an anonymous volume that no database uses. It stays on its host.',
    compose_volume_taken_over: 'A stack goes on with a volume of Compose. That is the data which it should have.',
    compose_volume_elsewhere:
      'A Compose project that still runs, or has an unrelated name, has a volume with the same key. Nothing suggests that the stack replaces it, and its data stays.',
    backup_needs_exec: 'A backup needs commands that are forbidden. It fails, and `status` and an alert say so.',
    freeze_refused: 'A service cannot be frozen for a backup. The backup fails, and `status` and an alert say so.',
    data_outside_backup:
      'The backups of a stack do not cover shared storage, or a host folder outside the project. `status` names it, and a restore needs `--allow-partial`.',
    wal_archive_ends: 'The change ends a WAL archive, as it says. The data and the existing backups stay.',
    dump_without_ready_check: 'A restore may not know when to load a dump. It then fails, and the backup stays.',
    members_dumped_apart: 'Members that look like a cluster are dumped one by one. Each dump is whole in itself.',
    earlier_backups_unknown: 'The target has not said whether it has earlier backups. A deploy deletes none.',
    set_of_removed_stack:
      'A removed stack of this name has left a backup set. The deploy keeps it for its promised days.',
  },
  'Deploys and rollbacks': {
    services_stopped: 'A deploy does not start what a user has stopped. The changes are stored.',
    consumer_keeps_version: 'A service outside the stack keeps the version of a secret or config that it runs with.',
    network_stays_unchanged: 'An existing network is never changed. Its tasks stay connected.',
    dependent_not_restarted: 'A service is not restarted with its dependency. It reconnects, as after any failover.',
    image_set_outside_file: 'A service keeps an image that was set by hand, as `--resolve-image` asks.',
    stack_files_not_stored: 'The stack files are too large to store. The services and their revisions are stored.',
    configs_not_stored: 'Some files are too large for the web UI. Tasks get them all the same.',
    unfinished_revision: 'A rollback would skip a deploy that has not finished. It returns to one that has served.',
    backup_before_upgrade: 'A backup comes before an app upgrade. Its pause is all that it costs.',
    deploy_without_revision: 'The command applies the deploy itself. If it is killed, a second run finishes that.',
    rollback_skips_deploy: 'The last deploy before a removal had failed. The stack returns to one that has served.',
    rollback_to_failure: 'The chosen revision has failed before. If it fails again, the command does too.',
    rollback_undone: 'The chosen revision was rolled back before. The stack has run it, and can leave it again.',
    rollback_keeps_policy: 'A rollback keeps the current backups and volume policies, so that no protection ends.',
    rollback_omits_policy: 'A rollback does not bring back a policy that a deploy has removed. Nothing changes.',
    rollback_changes_policy: 'A policy cannot apply to the earlier version. The data and the existing backups stay.',
    revision_lacks_migration: 'A revision has an older job than its services. The stack has run in that state before.',
  },
  'Project files': {
    file_change_not_applied: "A task's own version of a file is kept. The project still has the other one.",
    file_change_unchecked: 'A node has not answered about changed files. What tasks have written stays.',
    files_deleted: 'Files that the project has deleted leave a writable folder. A rollback brings them back.',
    private_files_uploaded:
      "A mounted folder has env files or ignored files. Tasks see them as under Compose, and they reach only the swarm's own nodes, over TLS.",
    deployed_files_kept: 'An upload lacks files that are ignored here. The deployed ones are kept.',
    missing_folder_empty: 'A read-only path does not exist. Tasks get an empty folder, as under Compose.',
    missing_path_kept: 'A path does not exist on this machine. Tasks keep the deployed files.',
    volume_holds_data: 'Local files are not sent to a volume that tasks have filled, so that its data stays.',
    local_data_folder: 'A local database is not sent, since it is usually that of development. It stays where it is.',
    local_data_skipped: 'A local database is left out of an upload, so that it replaces no data on the nodes.',
    special_files_skipped: 'Sockets, pipes and devices are not sent. They have no content.',
    mounted_copy_stays: "An edit in the web UI does not replace a mounted file that differs from the editor's.",
    edit_adds_empty_folder: 'An edit in the web UI mounts a new path, which is empty. No deployed files are lost.',
    folder_not_converted: 'A folder cannot become a volume. Tasks go on using it on its host.',
    folder_becomes_upload:
      'A read-only folder is uploaded from now on, as `--convert-folders` asks. The original stays.',
    folders_converted: 'Folders are copied into volumes, as `--convert-folders` asks. The originals stay.',
    converted_project_files: "Converted files count as the project's. A rollback undoes a deploy that replaces them.",
    converted_data: 'A converted folder counts as data. Deploys then overwrite nothing in it.',
    nested_volume: 'A nested folder stays the volume that it is, with its data and its own policies.',
    parent_stays_on_host: 'Tasks that mount a parent folder go on using the files on their host.',
    other_checkout: 'Tasks get the files of one checkout. The other checkout is not changed.',
    folder_stays_on_host: 'Tasks go on using a folder of their host, which a deploy does not overwrite.',
  },
  'Stack files': {
    ignored_options: 'Keys for development on one host, such as `develop`, are ignored, as in Docker Swarm.',
    build_not_requested: 'Without `--build`, a service runs the image that its file names, as in Docker Swarm.',
    variable_unset:
      'A variable is not set. It is blank, as under Compose. For a password or the source of a mount, that is a question.',
    deprecated_options: 'Keys that a swarm does not need, such as `expose`, are ignored.',
    ignored_build_key: 'A key of `build` has no effect. The image gets the same files.',
    ignored_network_key: 'A key such as `ipv4_address` has no effect. Services find each other by name.',
    external_network_key: 'A key cannot change an external network. It is used as it is.',
    ports_without_network: '`ports` cannot apply in this network mode, as under Compose.',
    dns_in_task_network: '`dns` names an address that no task keeps. At worst, lookups fail.',
    pod_member_option: "A service in another one's network namespace takes this setting from that one.",
    route_label_on_container: 'The label of routes is on the container. No route is made, so nothing is exposed.',
    unmounted_folder: '`x-folder` names a path that no service mounts, so no task writes to it.',
    unmounted_volume: 'A volume with a policy is not mounted, so no task writes to it.',
    included_twice: 'Two included files define one service. They are merged.',
    included_backup: '`x-backup` of an included file does not apply. `status` lists the data without backups.',
    standby_on_service: '`x-standby` is on a service, where it may mean something else. The volume gets no standby.',
    top_level_extension: 'An extension key at the top level has no effect there. It may only hold an anchor.',
    misspelled_extension: 'An extension key resembles one of ours. Files may have any such key for their own use.',
    volumes_from_listed_only:
      '`volumes_from` shares the volumes that the file lists. The other service keeps its data.',
    env_line_left_out: 'A line of an env file cannot be read. Its variable then counts as unset.',
    env_lines_unreadable: 'Lines of an env file are not of the form `NAME=value`. They define no variable.',
    env_file_missing: 'An env file is missing, and the swarm stores variables for it. Services get those.',
    env_file_read_as_compose: 'Docker would refuse an env file. It gives the values that it gives under Compose.',
    env_file_variable_unset: 'An env file uses a variable that is not set. It is blank, as under Compose.',
    env_value_incomplete: 'A value of `.env` uses a variable that is not set. It is blank, as under Compose.',
    env_file_read_as_docker:
      'A stack reads an env file as Docker Swarm does. Its services keep the values that they have.',
    override_file_deployed:
      'An override file is deployed for the first time. Compose reads it too, and the output names it.',
    selinux_label: 'Folders are not relabelled for SELinux. At worst, access is denied.',
    default_file_mode: 'A script or an SSH key gets the mode 0444, as in Docker Swarm. Its use then fails visibly.',
    decimal_file_mode: 'A mode without a leading zero is decimal, as in Docker. Only the task itself sees the file.',
    path_not_copied: 'A path of this machine is mounted from the nodes. Nothing of this machine is sent.',
  },
  'Stored variables': {
    local_value_ignored:
      "An env file or a variable of the login differs from a stored value. The stack's own value stays.",
    shell_value_not_imported:
      'The shell has a variable from which an import has built others. Their running values stay.',
    variable_is_one_argument: 'A sealed value with spaces is one argument. It reaches the program whole.',
    variable_awaits_deploy: 'A variable decides how a database runs. The database stays as it is until a deploy.',
    setting_awaits_deploy: 'A setting also needs a variable that is not stored. It keeps its value until a deploy.',
    derived_variable_kept: 'An import has built a variable from the one that changes. It keeps its running value.',
    variables_retry_release: 'A change of variables follows a failed deploy. If it fails too, so does the command.',
    values_still_readable: 'Earlier revisions have the values that are sealed now. Nobody new can read them.',
  },
} as const;
