/**
 * The minimum role for each API call. In ascending order, the roles are `view`, `deploy` and `admin`. The CLI, the
 * Docker API and the web UI all go through these calls.
 *
 * Responses to roles below `admin` hide the values in which people put passwords (hiding.ts). A user with the role
 * `deploy` can change only their own stacks, and only if the services of these stacks have no access to anything
 * outside them (confinement.ts).
 */
import type { LocalNodeHandlers } from '../../proto/gen/swarm/v1/LocalNode.js';
import type { Role } from '../../proto/rpc/caller.js';
import type { ClusterMethod } from '../cluster-api.js';

/**
 * The methods of the cluster API. In their names, a "run" is a one-off task (`swarm run`), a "fileset" is a local file
 * or folder of a Compose project that a deploy uploads, and a "grant" is a user's certificate or sign-in. `promote`
 * continues an update after its canaries, `promoteStandby` concerns a PostgreSQL standby, and `testPaths` probes the
 * network between nodes.
 */
export const CLUSTER_CALL_ROLES = {
  getCluster: 'view',
  updateCluster: 'admin',
  renewSystemImages: 'admin',
  getUnlockKey: 'admin',
  issueRecoveryKey: 'admin',
  issueApiCertificate: 'admin',

  listNodes: 'view',
  getNode: 'view',
  updateNode: 'admin',
  removeNode: 'admin',
  planReboot: 'admin',

  createService: 'deploy',
  listServices: 'view',
  getService: 'view',
  updateService: 'deploy',
  removeService: 'deploy',
  promote: 'deploy',
  setStopped: 'deploy',
  getRevisionNeeds: 'view',
  listServiceRevisions: 'view',

  prepareRun: 'deploy',
  followRun: 'deploy',
  endRun: 'deploy',

  listStackVariables: 'view',
  getBuildSecrets: 'deploy',
  setStackVariables: 'deploy',

  listRemovedStacks: 'view',
  listStackRevisions: 'view',
  deployStack: 'deploy',
  getStackDefinition: 'deploy',
  recoverObjects: 'deploy',
  purgeStack: 'admin',
  commitFilesets: 'deploy',
  uploadFileset: 'deploy',
  previewFileset: 'deploy',
  findProjectVolumes: 'deploy',

  followStack: 'admin', // its rights outlast the caller's access
  controlStackFollow: 'deploy',
  listStackFollows: 'view',
  readFollowLog: 'view',
  unfollowStack: 'deploy',

  listTasks: 'view',
  getTask: 'view',
  explainTask: 'view',
  preview: 'deploy',
  previewDrain: 'admin',
  previewMove: 'admin',
  rebalance: 'admin',
  resolveImage: 'deploy',

  createSecret: 'deploy',
  listSecrets: 'view',
  getSecret: 'view',
  updateSecret: 'deploy',
  removeSecret: 'deploy',
  matchSecret: 'deploy',

  createConfig: 'deploy',
  listConfigs: 'view',
  getConfig: 'view',
  updateConfig: 'deploy',
  removeConfig: 'deploy',

  createNetwork: 'deploy',
  listNetworks: 'view',
  getNetwork: 'view',
  removeNetwork: 'deploy',
  verifyNetworks: 'admin',
  testPaths: 'admin',
  findListeners: 'deploy',
  findHostPaths: 'admin',
  measureHostFolder: 'admin',

  listRoutes: 'view',
  countDisruptions: 'view',
  setMaintenance: 'deploy',

  addDnsZone: 'admin',
  updateDnsZone: 'admin',
  getDnsZone: 'view',
  listDnsZones: 'view',
  removeDnsZone: 'admin',
  takeDnsName: 'admin',

  addAlertChannel: 'admin',
  listAlertChannels: 'view',
  testAlertChannel: 'admin',
  removeAlertChannel: 'admin',
  getHealth: 'view',
  setSilence: 'admin',
  listSilences: 'view',
  endSilence: 'admin',

  addGrant: 'admin',
  addCertificate: 'admin',
  listGrants: 'admin',
  revokeGrants: 'admin',
  shareWithStack: 'admin',

  createBackupTarget: 'admin',
  listBackupTargets: 'admin',
  getBackupTarget: 'admin',
  updateBackupTarget: 'admin',
  checkBackupTarget: 'admin',
  removeBackupTarget: 'admin',
  backupVolume: 'admin',
  restoreVolume: 'admin',
  restoreNodes: 'admin',
  previewVolumeBackup: 'admin',
  previewVolumeRestore: 'admin',
  previewVolumeReplacement: 'admin',
  previewStackBackup: 'admin',
  listBackups: 'view',
  extractBackup: 'admin',

  backupStack: 'admin',
  restoreStack: 'admin',
  cancelStackOperation: 'admin',
  listStackBackups: 'view',
  listBackupSets: 'view',
  deleteStackBackups: 'admin',

  listVolumes: 'view',
  getVolume: 'view',
  measureVolumes: 'view',
  listAnonymousVolumes: 'view',
  findImageVolumes: 'deploy',
  findComposeProjects: 'admin', // shows the hosts' other containers and their folders
  useVolume: 'admin',
  promoteStandby: 'admin',
  noteVolumeCopy: 'admin',
  removeVolumeCopy: 'admin',
  moveVolume: 'admin',
  cancelVolumeOperation: 'admin',

  watch: 'view',
  serviceLogs: 'view',
  searchLogs: 'view',
  purgeLogs: 'admin',
  timeline: 'view',
  getUsage: 'view',
} as const satisfies Record<ClusterMethod, Role>;

/** The methods whose minimum role is one of `MinRole`. */
export type MethodsWithMinRole<MinRole extends Role> = {
  [Name in ClusterMethod]: (typeof CLUSTER_CALL_ROLES)[Name] extends MinRole ? Name : never;
}[ClusterMethod];

/** Drops the index signature of the generated type, which allows any key. */
type NodeMethod = keyof { [Name in keyof LocalNodeHandlers as string extends Name ? never : Name]: true };

/** The calls that concern the local node. */
export const NODE_CALL_ROLES: Readonly<Record<NodeMethod, Role>> = {
  GetStatus: 'view',
  Init: 'admin',
  Join: 'admin',
  Leave: 'admin',
  Backup: 'admin',
  Restore: 'admin',
  Unlock: 'admin',
};

/**
 * The requests of the Docker API. All others need `admin`: whoever may use an engine is root on its host. `{task}` is
 * the container of a task, and `{exec}` a command that runs in such a container. A request about the cluster also needs
 * the role of the cluster method that serves it.
 */
export const DOCKER_REQUEST_ROLES = {
  'GET /_ping': 'view',
  'HEAD /_ping': 'view',
  'GET /version': 'view',
  'GET /info': 'view',
  'GET /swarm': 'view',
  'POST /swarm/control': 'view',

  'GET /nodes': 'view',
  'GET /nodes/{id}': 'view',

  'GET /services': 'view',
  'GET /services/{id}': 'view',
  'GET /services/{id}/logs': 'view',
  'POST /services/create': 'deploy',
  'POST /services/{id}/update': 'deploy',
  'DELETE /services/{id}': 'deploy',

  'GET /tasks': 'view',
  'GET /tasks/{id}': 'view',
  'GET /tasks/{id}/logs': 'view',

  'GET /secrets': 'view',
  'GET /secrets/{id}': 'view',
  'POST /secrets/create': 'deploy',
  'POST /secrets/{id}/update': 'deploy',
  'DELETE /secrets/{id}': 'deploy',

  'GET /configs': 'view',
  'GET /configs/{id}': 'view',
  'POST /configs/create': 'deploy',
  'POST /configs/{id}/update': 'deploy',
  'DELETE /configs/{id}': 'deploy',

  'GET /networks': 'view',
  'GET /networks/{id}': 'view',
  'POST /networks/create': 'deploy',
  'DELETE /networks/{id}': 'deploy',

  'GET /volumes': 'view',

  'GET /containers/where': 'view',
  'GET /containers/{task}/stats': 'view',
  'GET /containers/{task}/json': 'deploy',
  'GET /containers/{task}/top': 'deploy',
  'POST /containers/{task}/port/{port}': 'deploy',
  'POST /containers/{task}/attach': 'deploy',
  'POST /containers/{task}/resize': 'deploy',
  'POST /containers/{task}/exec': 'deploy',
  'POST /exec/{exec}/start': 'deploy',
  'POST /exec/{exec}/resize': 'deploy',
  'GET /exec/{exec}/json': 'deploy',

  'GET /images/{image}/json': 'deploy',
  'POST /images/load': 'deploy',
  'POST /swarm/layers/missing': 'deploy',
  'PUT /swarm/layers/{id}': 'deploy',
  'POST /swarm/layers/preload': 'deploy',
  'POST /swarm/layers/load': 'deploy',
} as const satisfies Record<string, Role>;

export type DockerRequest = keyof typeof DOCKER_REQUEST_ROLES;
