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
  {
    name: 'anonymous volumes that hold no task',
    level: 25,
    indicators: ['AnonymousOwner.content', 'AnonymousOwner.image', 'AnonymousOwner.is_left', 'AnonymousOwner.stack'],
  },
  {
    name: "volumes with Docker's semantics",
    level: 25,
    indicators: [
      'Service.docker_semantics',
      'StackRevision.docker_services',
      'AnonymousOwner.docker_semantics',
      'AnonymousOwner.unused_since',
    ],
  },
  { name: 'a recovery key', level: 25, indicators: ['Cluster.recovery_key'] },
  { name: 'consents for single services', level: 25, indicators: ['StackRevision.consents'] },
  { name: 'copies of a volume by default', level: 25, indicators: ['Service.separate_volumes'] },
  { name: 'pinned backup sets', level: 25, indicators: ['StackBackup.pins'] },
  { name: 'alerts about a first backup set', level: 25, indicators: ['StackBackup.unsaved_since'] },
];
