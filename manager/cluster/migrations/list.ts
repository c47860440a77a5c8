/** The migrations of the cluster's state, in the order in which they run. README.md says how to add one. */
import { CONFINED_STACKS } from '../../../model/migrations/services.js';
import type { Migration } from './migration.js';
import { ROLE_NAMES } from './steps/access.js';
import { CLUSTER_DEFAULTS, INGRESS_NETWORK } from './steps/cluster.js';
import { FOLDER_VERSIONS, FORMER_STANDBYS, PASSWORD_EXPOSURES } from './steps/data.js';
import { POLL_INTERVALS, STOP_PAUSES } from './steps/follows.js';
import { REVISION_CONSENTS } from './steps/revisions.js';
import { toStateMigration } from './steps/services.js';
import { SHARED_CACHES } from './steps/sharing.js';
import { DOWN_TIMES, INCIDENT_TITLES, REASON_CODES, STATUS_LENGTHS } from './steps/statuses.js';
import { RAW_TARGET_ERRORS } from './steps/target-errors.js';
import { DATASETS } from './steps/datasets.js';

export const MIGRATIONS: readonly Migration[] = [
  // 0.25.0
  INGRESS_NETWORK,
  REASON_CODES,
  STATUS_LENGTHS,
  DOWN_TIMES,
  INCIDENT_TITLES,
  toStateMigration(CONFINED_STACKS),
  FOLDER_VERSIONS,
  FORMER_STANDBYS,
  PASSWORD_EXPOSURES,
  CLUSTER_DEFAULTS,
  ROLE_NAMES,
  POLL_INTERVALS,
  DATASETS,

  // 0.26.0, at once
  STOP_PAUSES,

  // 0.26.0, at level 25
  SHARED_CACHES,
  RAW_TARGET_ERRORS,
  REVISION_CONSENTS,
];
