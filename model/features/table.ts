/**
 * The features that the last release lacks. One can be used once all managers have its level. Each new kind of object,
 * and each new field or value of a specification, needs a row here: table.test.ts fails without it. Managers and the
 * scheduler enforce the levels (manager/cluster/features).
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
}

export const FEATURES: readonly Feature[] = [
  { name: "volumes with Docker's semantics", level: 25, indicators: ['Service.docker_semantics'] },
  {
    name: 'anonymous volumes that a slot keeps',
    level: 24,
    indicators: ['Task.anonymous_volumes', 'Volume.anonymous'],
  },
  { name: 'default backups', level: 24, indicators: ['Change.held_repository', 'ClusterSpec.default_backups_off'] },
  { name: 'x-backup: false without a target', level: 24, indicators: ['ServiceSpec.backup_opt_out'] },
  { name: 'backups of host folders', level: 24, indicators: ['Volume.host_folder'] },
  { name: 'the pause before an upgrade', level: 24, indicators: ['Volume.upgrade_pause'] },
  {
    name: 'stack restore --into',
    level: 24,
    indicators: ['RestoreStackRequest.data_only', 'StackOperation.data_only'],
  },
  { name: 'services that leave a copy together', level: 24, indicators: ['VolumeCopy.cause=left'] },
  { name: 'stack share', level: 24, indicators: ['Cluster.shares', 'ShareWithStackRequest.stack'] },
  { name: 'x-shared: false', level: 24, indicators: ['VolumePolicy.separate_copies'] },
  { name: 'replicas that share a volume by default', level: 24, indicators: ['Service.shared_volumes'] },
  { name: 'the questions of commits', level: 24, indicators: ['FollowAttempt.missing_consents'] },
  {
    name: 'stack follow --pull',
    level: 24,
    indicators: ['StackFollow.pulls_images', 'ControlStackFollowRequest.action=pull'],
  },
  { name: 'commit statuses', level: 24, indicators: ['StackFollow.status_queue', 'FollowSpec.web_url'] },
  {
    name: 'alert add --deploys',
    level: 24,
    indicators: [
      'AddAlertChannelRequest.deploy_stacks',
      'AlertChannelSpec.deploy_stacks',
      'AlertChannelStatus.known_deploys',
      'Notice.kind=deploy',
    ],
  },
  {
    name: 'the verdicts on commits',
    level: 24,
    indicators: [
      'StackFollow.waiting',
      'StackFollow.earlier',
      'StackFollow.retry_after_revision',
      'FollowPause.stopped_services',
      'FollowAttempt.warnings',
      'FollowAttempt.is_rolled_back',
      'FollowAttempt.superseded_builds',
    ],
  },
  { name: 'the record of versions that ran side by side', level: 24, indicators: ['AppUpgrade.concurrent_images'] },
  {
    name: 'datasets',
    level: 24,
    indicators: ['Change.dataset', 'Service.gives_up_no_data', 'Service.former_services', 'Task.former_name'],
  },
];
