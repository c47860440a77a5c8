/**
 * The features that not every version knows. Each version of swarmd has a feature level, a number that rises with new
 * features, and a feature can be used once all managers have reached the feature's level. Each new kind of object, and
 * each new field or value of a specification, needs a row here: table.test.ts fails without it. Managers and the
 * scheduler enforce the levels (manager/cluster/features). Names that begin with `x-` are this orchestrator's keys in
 * stack files, and "the store" is the managers' replicated state.
 */

export interface Feature {
  /** For users, in a sentence such as "cannot use x-canary". */
  readonly name: string;
  /** The FEATURE_LEVEL (lib/version.ts) of the first release that has the feature. */
  readonly level: number;
  /**
   * How to recognize the feature, by names from the .proto files: a field that is set ("ServiceSpec.canary"), a value
   * of an enum ("PortConfig.protocol=quic"), or a kind of object, which is a field of `Change` ("Change.route"). A
   * field includes everything nested in it.
   */
  readonly indicators: readonly string[];
  /** Users do not request the feature, and lose nothing that they rely on if an older caller drops it. */
  readonly mayBeDropped?: true;
}

export const SET_ENV_FEATURE: Feature = {
  name: '--set-env',
  level: 21,
  indicators: ['DeployStackRequest.set_variables', 'StackRevision.deployed_values'],
};

/** Level 1 is the first that nodes report. Its specifications and kinds of object are those of level 0. */
export const FEATURES: readonly Feature[] = [
  { name: 'the records of volumes', level: 2, indicators: ['Change.volume'] },
  { name: 'backup targets', level: 2, indicators: ['Change.backup_target'] },
  { name: 'x-on-loss and x-backup', level: 2, indicators: ['ServiceSpec.volumes'] },
  { name: 'the setting --on-loss', level: 2, indicators: ['ClusterSpec.on_loss'] },
  {
    name: 'the history of services and stacks',
    level: 3,
    indicators: ['Change.service_revision', 'Change.stack_revision'],
  },
  {
    name: 'the rollback to a revision',
    level: 3,
    indicators: ['UpdateServiceRequest.to_revision', 'Service.stack_revision'],
  },
  { name: 'stopped services', level: 3, indicators: ['Service.stopped'] },
  { name: 'x-ready', level: 3, indicators: ['TaskSpec.ready'] },
  { name: 'x-canary', level: 3, indicators: ['ServiceSpec.canary'] },
  { name: 'the timeline', level: 3, indicators: ['Cluster.recovered_at'] },
  {
    name: 'alerts',
    level: 3,
    indicators: ['Change.incident', 'Change.notice', 'Change.silence', 'Change.alert_channel'],
  },
  { name: 'the setting --alert-delay', level: 3, indicators: ['ClusterSpec.alert_delay'] },
  { name: 'sign-ins to the web UI', level: 4, indicators: ['Change.grant'] },
  { name: 'a larger ingress network', level: 5, indicators: ['NetworkSpec.extension'] },
  {
    name: 'certificates with a role, and the roles deploy and admin',
    level: 6,
    indicators: [
      'Grant.credential=certificate',
      'Grant.role=deploy',
      'Grant.role=admin',
      'Grant.stacks',
      'Grant.shared',
    ],
  },
  { name: 'routes (x-route)', level: 7, indicators: ['ServiceSpec.routes', 'Change.certificate', 'Change.issuer'] },
  { name: 'the settings of the proxy and of ACME', level: 7, indicators: ['ClusterSpec.proxy', 'ClusterSpec.acme'] },
  {
    name: 'the acceptance of a smaller backup',
    level: 8,
    indicators: ['VolumeOperation.accept', 'BackupVolumeRequest.accept'],
  },
  { name: 'the record of outages', level: 9, indicators: ['Cluster.last_outage'] },
  {
    name: 'the record of who knows the password of a target',
    level: 9,
    indicators: ['BackupTarget.password_known_to'],
  },
  { name: 'the purge of logs', level: 9, indicators: ['Cluster.log_purges'] },
  { name: 'the timeout of a route', level: 9, indicators: ['Route.idle_timeout'] },
  {
    name: 'the settings for kept logs',
    level: 9,
    indicators: ['ClusterSpec.log_retention', 'ServiceSpec.keep_logs_off'],
  },
  { name: 'the request log of a route', level: 9, indicators: ['Route.log_requests'] },
  { name: 'swarm run', level: 9, indicators: ['Task.run'] },
  { name: '--rollback-within', level: 9, indicators: ['DeployStackRequest.rollback_within'] },
  {
    name: 'the names and faults of releases',
    level: 9,
    indicators: ['name', 'answers_before', 'settled_at', 'fault', 'rollback_within'].map(
      (field) => `StackRevision.${field}`,
    ),
  },
  {
    // `Task.confinement` (the restrictions of the role `deploy`) is deliberately not an indicator: such tasks must
    // still be sent to older nodes, which run them as before.
    name: 'the confinement of tasks',
    level: 9,
    indicators: ['Service.confinement', 'ServiceRevision.confinement', 'StackRevision.confinements'],
  },
  { name: 'swarm node reboot', level: 10, indicators: ['Node.reboot', 'PlanRebootRequest.time'] },
  {
    name: 'the rules of a route',
    level: 10,
    indicators: ['Route.allow', 'Route.users', 'Route.rate', 'Route.strip_path'],
  },
  { name: 'the retries of a route', level: 10, indicators: ['Route.retry'] },
  { name: 'maintenance pages', level: 10, indicators: ['Cluster.maintenance'] },
  { name: 'zones of DNS (swarm dns)', level: 10, indicators: ['Change.dns_zone'] },
  {
    name: 'point-in-time recovery',
    level: 11,
    indicators: ['BackupChoice.at', 'RestoreVolumeRequest.before_revision'],
  },
  {
    name: 'the backup method postgres',
    level: 11,
    indicators: ['BackupPolicy.method=postgres', 'BackupPolicy.max_log_size', 'BackupStatus.archive'],
  },
  {
    name: 'scheduled tests of restores',
    level: 11,
    indicators: [
      ...['BackupPolicy.test_schedule', 'BackupPolicy.test_query'],
      ...['BackupStatus.test_turn', 'BackupStatus.untested_since', 'BackupStatus.test_failure'],
    ],
  },
  { name: 'network_mode: service', level: 12, indicators: ['TaskSpec.network_owner'] },
  { name: 'a change of the address pools', level: 12, indicators: ['UpdateClusterRequest.address_pools'] },
  { name: '--down-after', level: 12, indicators: ['NodeSpec.down_after'] },
  { name: 'x-shared', level: 12, indicators: ['VolumePolicy.shared_by_tasks'] },
  { name: 'the records of host paths', level: 12, indicators: ['Node.host_paths'] },
  { name: 'the setting --encryption', level: 12, indicators: ['ClusterSpec.network_encryption'] },
  { name: 'project files', level: 12, indicators: ['ContainerSpec.project_mounts'] },
  { name: '--allow-partial', level: 13, indicators: ['BackupChoice.allow_partial'] },
  { name: 'the record of unapproved hosts', level: 13, indicators: ['Service.unapproved_hosts'] },
  { name: 'the purposes of volumes', level: 13, indicators: ['Volume.purposes'] },
  {
    name: 'backups of whole stacks',
    level: 13,
    indicators: [
      ...['ServiceSpec.stack_backup', 'Change.stack_backup', 'Volume.stacks', 'VolumeOperation.stack'],
      ...[
        'BackupTarget.recovery_keys',
        'CreateBackupTargetRequest.recovery_key',
        'UpdateBackupTargetRequest.recovery_key',
      ],
    ],
  },
  {
    name: 'x-standby',
    level: 14,
    indicators: ['VolumePolicy.standby', 'Volume.standby', 'VolumeOperation.promotion', 'VolumeCopy.cause=failed_over'],
  },
  { name: 'swarm volume use --standby', level: 15, indicators: ['VolumeOperation.forced', 'VolumeCopy.cause=ahead'] },
  {
    name: '--convert-folders',
    level: 16,
    indicators: ['StackRevision.conversion', 'DeployStackRequest.convert_folders'],
  },
  { name: 'the option hold of a route', level: 16, indicators: ['Route.hold_off'] },
  { name: 'the setting --defaults', level: 16, indicators: ['ClusterSpec.defaults'] },
  { name: 'the sources of a deploy', level: 17, indicators: ['StackRevision.sources'] },
  {
    name: 'stored variables',
    level: 17,
    indicators: [
      'Change.variable_set',
      'ContainerSpec.variables',
      'ServiceSpec.environment_recipe',
      'SetStackVariablesRequest.stack',
    ],
  },
  { name: 'the undo of stack rm', level: 17, indicators: ['Change.removed_object', 'StackRevision.removal'] },
  { name: 'the records of pulled images', level: 17, indicators: ['Service.pulled_images'] },
  {
    name: '--accept-older-data',
    level: 18,
    indicators: [
      'Service.data_epoch',
      ...[
        'StackRevision',
        'DeployStackRequest',
        'RestoreStackRequest',
        'CreateServiceRequest',
        'UpdateServiceRequest',
      ].map((message) => `${message}.accept_older_data`),
    ],
  },
  { name: 'x-quorum', level: 20, indicators: ['ServiceSpec.quorum', 'Task.awaited_member'] },
  { name: 'swarm node reboot --force', level: 20, indicators: ['Reboot.force', 'PlanRebootRequest.force'] },
  {
    name: 'swarm volume move --force',
    level: 20,
    indicators: ['VolumeOperation.ignores_quorum', 'MoveVolumeRequest.force'],
  },
  {
    name: '--ignore-quorum',
    level: 20,
    indicators: ['UpdateStatus.ignores_quorum', 'UpdateServiceRequest.ignore_quorum'],
  },
  { name: 'the last replacement of a volume', level: 20, indicators: ['Volume.replacement'] },
  { name: 'update settings without an order', level: 20, indicators: ['UpdateConfig.order_unset'], mayBeDropped: true },
  {
    name: 'same_dump and load_offline',
    level: 20,
    indicators: ['BackupPolicy.same_dump', 'BackupPolicy.load_offline'],
  },
  {
    name: 'the owners of volumes and routes',
    level: 21,
    indicators: ['Volume.creator', 'Confinement.stacks', 'Confinement.inherited_volumes', 'Confinement.routes'],
  },
  SET_ENV_FEATURE,
  { name: 'the records of removed variables', level: 21, indicators: ['VariableSet.removed_names'] },
  { name: 'the pins of system images', level: 21, indicators: ['Cluster.system_images'] },
  { name: 'tasks that an update prepares ahead', level: 21, indicators: ['Task.prepared_ahead'] },
  { name: 'the directories that a service has given up', level: 22, indicators: ['Service.data_switch'] },
  { name: 'the successors of replaced copies', level: 22, indicators: ['VolumeCopy.successor'] },
  { name: 'the host names of restored services', level: 22, indicators: ['Service.restored_hostnames'] },
  {
    name: 'after and max_age of x-on-loss',
    level: 22,
    indicators: ['VolumePolicy.restore_after', 'VolumePolicy.restore_max_age', 'BackupStatus.is_too_old'],
  },
  {
    name: 'the measured uploads of backups',
    level: 22,
    indicators: ['BackupStatus.upload_since', 'BackupStatus.upload_bytes', 'BackupStatus.unpruned_bytes'],
  },
  { name: 'the setting --down-after', level: 22, indicators: ['ClusterSpec.down_after'] },
  { name: 'the stored files of stacks', level: 22, indicators: ['Change.stack_definition'] },
  { name: 'draining tasks', level: 22, indicators: ['Task.draining'] },
  {
    name: 'the backup method freeze',
    level: 22,
    indicators: [
      ...['BackupPolicy.method=freeze', 'BackupPolicy.max_freeze'],
      ...['StackBackupPolicy.method', 'StackBackupPolicy.max_freeze'],
      ...['BackupStatus.content_id', 'BackupStatus.given_up', 'BackupStatus.last_freeze'],
      ...['VolumeOperation.round', 'VolumeOperation.previous_set', 'Cluster.private_copy_nodes'],
    ],
  },
  { name: 'renewals of system images', level: 22, indicators: ['SystemImage.checked_at', 'SystemImage.renewal'] },
  { name: 'protocol=https in a route', level: 23, indicators: ['Route.protocol=https'] },
  { name: 'the option compress of a route', level: 23, indicators: ['Route.compress'] },
  {
    name: 'update settings without a parallelism',
    level: 23,
    indicators: ['UpdateConfig.parallelism_unset'],
    mayBeDropped: true,
  },
  {
    name: "the age of a backup's data",
    level: 23,
    indicators: [
      ...['BackupStatus.has_other_data', 'BackupStatus.is_backup_due', 'BackupStatus.write_gap'],
      ...['BackupStatus.lost_at', 'BackupStatus.automatic_restore'],
    ],
  },
  { name: "the folder of an archive's database", level: 23, indicators: ['ArchiveStatus.data_path'] },
  {
    name: "Compose's syntax in env_file",
    level: 23,
    indicators: ['ServiceSpec.env_file_dialect=compose'],
  },
  {
    name: "Compose's syntax for later env files",
    level: 23,
    indicators: ['ServiceSpec.env_file_dialect'],
    mayBeDropped: true,
  },
  {
    name: 'app upgrades',
    level: 23,
    indicators: [
      ...['Service.app_upgrade', 'Service.former_app_upgrade', 'StackRevision.upgrade_gate'],
      ...['StackRevision.skips_backup', 'StackOperation.precedes_upgrade', 'BackupSet.base_sets'],
      ...['StackBackup.upgrade_sets', 'StackBackup.reverted_images', 'WayBack.backup_set', 'VolumeOperation.base_set'],
    ],
  },
  {
    name: 'the record of edits in the web UI',
    level: 23,
    indicators: ['StackFiles.edit', 'StackFiles.env_files'],
    mayBeDropped: true,
  },
  { name: 'following a git branch', level: 23, indicators: ['Change.stack_follow'] },
  { name: 'the records of databases', level: 23, indicators: ['Service.database_mounts'] },
  { name: 'the commits of revisions', level: 23, indicators: ['StackRevision.commit'] },
  {
    name: 'rehearsals of upgrades',
    level: 23,
    indicators: ['DeployStackRequest.rehearse', 'StackOperation.rehearsal'],
  },
  { name: 'the questions of commits', level: 24, indicators: ['FollowAttempt.missing_consents'] },
  { name: 'the record of versions that ran side by side', level: 24, indicators: ['AppUpgrade.concurrent_images'] },
];

/**
 * No field indicates this feature. An older node would reject such a task, and an older manager would not keep the task
 * off that node.
 */
export const FOREIGN_TEMPLATES = { name: 'the templates of other programs ("{{ name }}")', level: 12 };
/**
 * No field indicates this feature. An older manager would refuse the user access to all stacks that match the pattern.
 */
export const STACK_PATTERNS = { name: 'a pattern in --stack', level: 17 };
/** No field indicates this feature. An older manager would refuse each later change of such a service. */
export const PATH_REDIRECTS = { name: 'a redirect that replaces a path', level: 23 };
