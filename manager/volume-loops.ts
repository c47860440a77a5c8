import { withReconnectRetry } from './access/tunnels/reconnect-retry.js';
import type { CallNode } from './access/tunnels/node-calls.js';
import { computeHeartbeatPeriod, MANAGER_LOSS_PERIODS } from './cluster/sessions/timing.js';
import { ArchiveLoop } from './data/backups/archive/archive-loop.js';
import { BackupScheduler } from './data/backups/backup-scheduler.js';
import { createBackupProcedure } from './data/backups/backup.js';
import { HolderLoop, RepositoryUpkeepLoop } from './data/backups/built-in/loops.js';
import { LossRestorer } from './data/backups/loss-restorer.js';
import { ManagersBackupLoop, type ManagersBackupOptions } from './data/backups/managers-backup.js';
import { PrivateCopyCleaner } from './data/backups/private-copy-cleaner.js';
import { createRestoreTestProcedure } from './data/backups/restore-test.js';
import { createRestoreProcedure } from './data/backups/restore.js';
import { createSetBackupProcedure } from './data/backups/set-backup.js';
import { createSetRestoreProcedure } from './data/backups/set-restore.js';
import type { StandbyObserverOptions } from './data/standby/observer.js';
import { StandbyLoop } from './data/standby/standby-loop.js';
import { createSurveyFunction } from './data/volumes/ask-node.js';
import { LeftVolumeCleaner } from './data/volumes/left-volume-cleaner.js';
import { createMoveProcedure } from './data/volumes/move.js';
import { NodeSurveyor } from './data/volumes/node-surveyor.js';
import { VolumeOperationLoop, type VolumeProcedures } from './data/volumes/operations.js';
import { VolumeSurveyor } from './data/volumes/surveyor.js';
import type { PullOrCopy } from './rules/tasks/pulled-image.js';
import type { LeaderLoop } from './store/types.js';

export interface VolumeLoopOptions extends ManagersBackupOptions, StandbyObserverOptions {
  callNode: CallNode;
  /** Gets a service's image onto a node, from its registry or from another node. */
  pullOrCopy: PullOrCopy;
}

/**
 * Creates the leader's reconciliation loops that manage volumes by calling the nodes: surveys (asking the nodes which
 * volumes they have), moves, backups, restores, WAL archiving, and PostgreSQL standbys. `LossRestorer` restores volumes
 * whose node stays down, and `ManagersBackupLoop` backs up the managers' own state.
 */
export function createVolumeLoops(options: VolumeLoopOptions): LeaderLoop[] {
  const { view } = options.store;
  /**
   * How long a call waits for a node to reconnect: as long as an agent may need to notice that it has lost its manager.
   */
  const getNodeTimeout = (): number => MANAGER_LOSS_PERIODS * computeHeartbeatPeriod(view);
  const callNode = withReconnectRetry(options.callNode, {
    view,
    clock: options.clock,
    reconnectTimeout: getNodeTimeout,
  });
  /**
   * One procedure for each kind of operation on a volume. `test` is a restore test, and `set backup` and `set restore`
   * are a volume's part in the backup or restore of a whole stack (a "backup set").
   */
  const procedures: VolumeProcedures = {
    backup: createBackupProcedure({ ...options, callNode }),
    restore: createRestoreProcedure({ ...options, callNode }),
    test: createRestoreTestProcedure({ ...options, callNode }),
    'set backup': createSetBackupProcedure(callNode, options.localManager.nodeId),
    'set restore': createSetRestoreProcedure({ ...options, callNode }),
    move: createMoveProcedure(callNode, options.pullOrCopy),
  };
  const queryNodeVolumes = createSurveyFunction(options);
  const nodeSurveyor = new NodeSurveyor({ ...options, ask: queryNodeVolumes });
  return [
    new VolumeSurveyor({
      ...options,
      surveyNode: queryNodeVolumes,
      onSkipped: (nodeId) => nodeSurveyor.survey(nodeId),
    }),
    nodeSurveyor,
    new VolumeOperationLoop({ ...options, procedures }),
    new BackupScheduler(options),
    new PrivateCopyCleaner(options),
    new LeftVolumeCleaner(options),
    new RepositoryUpkeepLoop(options),
    new HolderLoop(options),
    new ArchiveLoop(options),
    new StandbyLoop(options),
    new LossRestorer(options),
    new ManagersBackupLoop(options),
  ];
}
