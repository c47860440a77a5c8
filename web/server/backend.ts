/** What the web UI's server needs from the program that runs it, which is `swarm ui` or `swarmd`. */
import type { EngineClient } from '../../engine/client.js';
import type { Clock } from '../../lib/clock.js';
import type { Log } from '../../lib/log.js';
import type { Random } from '../../lib/random.js';
import type { ClusterApi, ClusterCall } from '../../model/cluster-api.js';
import type { DeployMethod } from '../../client/context.js';
import type { LocalSignInRegistry } from './access/local-sign-ins.js';

/**
 * The methods of `ClusterApi` that the web UI calls. None of them returns a key or the data of a secret. In their
 * names, a "grant" is a user's certificate or sign-in, a "backup set" the backup of a whole stack, and the "timeline"
 * the cluster's event history.
 */
export type WebUiMethod =
  | DeployMethod
  | 'getHealth'
  | 'findHostPaths'
  | 'findProjectVolumes'
  | 'measureHostFolder'
  | 'listRemovedStacks'
  | `${'follow' | 'unfollow'}Stack`
  | 'controlStackFollow'
  | 'listStackFollows'
  | 'readFollowLog'
  | 'removeNetwork'
  | `set${'Stopped' | 'Maintenance'}`
  | 'getNetwork'
  | 'getNode'
  | 'getTask'
  | 'getUsage'
  | 'getVolume'
  | 'explainTask'
  | 'listServiceRevisions'
  | 'listBackups'
  | 'listBackupSets'
  | 'listStackBackups'
  | `${'backup' | 'restore'}Stack`
  | 'cancelStackOperation'
  | 'listRoutes'
  | 'listGrants'
  | 'revokeGrants'
  | `${'move' | 'restore'}Volume`
  | 'restoreNodes'
  | 'cancelVolumeOperation'
  | `preview${'Drain' | 'Move' | 'StackBackup' | 'VolumeRestore'}`
  | 'promote'
  | 'searchLogs'
  | 'serviceLogs'
  | 'timeline'
  | 'updateNode'
  | `${'add' | 'test' | 'remove'}AlertChannel`
  | 'listAlertChannels'
  | `${'set' | 'end'}Silence`;

export interface WebUiBackend {
  /**
   * A manager in this process, or a client of a manager. It must forward the `author` of each call, which names the
   * user in the event history.
   */
  cluster: Pick<ClusterApi, WebUiMethod>;
  /**
   * The Docker API of this host's swarmd, at `dockerSocketOf(controlSocket)`. That API allows everything, so send it
   * only the server's own fixed requests, and never a request that a browser has written.
   */
  docker: Pick<EngineClient, 'addr' | 'get' | 'post' | 'stream' | 'upgrade'>;
  /**
   * The users' sign-ins to the web UI, if this program keeps them itself, as only `swarm ui` does. With `swarmd`, the
   * managers store them.
   */
  localSignIns?: Pick<LocalSignInRegistry, 'list' | 'end'>;
  clock: Clock;
  random: Random;
  log: Log;
}

/** Returns the options of a call whose response all tabs share, whatever their roles are. */
export const createSharedCall = (signal: AbortSignal): ClusterCall => ({ caller: { kind: 'local' }, signal });
