import type { TaskContainers } from '../model/cluster-api.js';
import { awaitingNodes } from './access/tunnels/awaiting-nodes.js';
import type { CallNode } from './access/tunnels/node-calls.js';
import { heartbeatPeriod, SEARCH_PERIODS } from './cluster/sessions/timing.js';
import { ArchiveLoop } from './data/backups/archive/archive-loop.js';
import { BackupScheduler } from './data/backups/backup-scheduler.js';
import { backupProcedure } from './data/backups/backup.js';
import { LossRestorer } from './data/backups/loss-restorer.js';
import { ManagersBackup, type ManagersBackupOptions } from './data/backups/managers-backup.js';
import { testProcedure } from './data/backups/restore-test.js';
import { restoreProcedure } from './data/backups/restore.js';
import { setBackupProcedure } from './data/backups/set-backup.js';
import { setRestoreProcedure } from './data/backups/set-restore.js';
import type { ObserverOptions } from './data/standby/observer.js';
import { StandbyLoop } from './data/standby/standby-loop.js';
import { askNode } from './data/volumes/ask-node.js';
import { moveProcedure } from './data/volumes/move.js';
import { NodeSurveyor } from './data/volumes/node-surveyor.js';
import { VolumeOperations, type Procedures } from './data/volumes/operations.js';
import { VolumeSurveyor } from './data/volumes/surveyor.js';
import type { PullOrCopy } from './rules/tasks/pulled-image.js';
import type { LeaderLoop } from './store/types.js';

export interface VolumeLoopOptions extends ManagersBackupOptions, ObserverOptions {
  callNode: CallNode;
  pullOrCopy?: PullOrCopy;
  dial: TaskContainers['dial'];
}

/** Creates the leader's loops for volumes that call the nodes: surveys, moves, backups, restores and standbys. */
export function volumeLoops(options: VolumeLoopOptions): LeaderLoop[] {
  const { view } = options.store;
  const patience = (): number => SEARCH_PERIODS * heartbeatPeriod(view);
  const callNode = awaitingNodes(options.callNode, { view, clock: options.clock, patience });
  const procedures: Procedures = {
    backup: backupProcedure(callNode),
    restore: restoreProcedure({ ...options, callNode }),
    test: testProcedure({ ...options, callNode }),
    'set backup': setBackupProcedure(callNode),
    'set restore': setRestoreProcedure({ ...options, callNode }),
    move: moveProcedure(callNode, options.pullOrCopy),
  };
  const ask = askNode(options);
  const nodes = new NodeSurveyor({ ...options, ask });
  return [
    new VolumeSurveyor({ ...options, ask, onSkipped: (nodeId) => nodes.survey(nodeId) }),
    nodes,
    new VolumeOperations({ ...options, procedures }),
    new BackupScheduler(options),
    new ArchiveLoop(options),
    new StandbyLoop(options),
    new LossRestorer(options),
    new ManagersBackup(options),
  ];
}
