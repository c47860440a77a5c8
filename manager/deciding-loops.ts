import { Allocator } from './allocator/allocator.js';
import { GrantRemover } from './cleanup/grant-remover.js';
import { NetworkRemover } from './cleanup/network-remover.js';
import { PayloadRemover } from './cleanup/payload-remover.js';
import { Deployer, type DeployerOptions } from './deploys/deployer.js';
import { LevelLoop } from './features/level-loop.js';
import { Orchestrator, type OrchestratorOptions } from './orchestrator/orchestrator.js';
import { Evictor } from './orchestrator/evictor.js';
import { TaskReaper } from './orchestrator/task-reaper.js';
import { RebalanceOnJoin } from './rebalance/on-join.js';
import { RebootLoop } from './reboots/reboot-loop.js';
import { RevisionRecorder } from './revisions/recorder.js';
import { Scheduler } from './scheduler/scheduler.js';
import type { LeaderLoop } from './store/types.js';
import { VolumeTracker } from './volumes/tracker.js';
import { RunReconciler } from './runs/reconciler.js';

/** The leader's loops that call nobody but the store, in the order in which they start. */
export const decidingLoops = (options: OrchestratorOptions & DeployerOptions): LeaderLoop[] => [
  new Orchestrator(options),
  new Allocator(options),
  new NetworkRemover(options),
  new PayloadRemover(options),
  new GrantRemover(options),
  new Evictor(options),
  new RunReconciler(options),
  new TaskReaper(options),
  new VolumeTracker(options),
  new Scheduler(options),
  new RebalanceOnJoin(options),
  new RebootLoop(options),
  new RevisionRecorder(options),
  new Deployer(options),
  new LevelLoop(options),
];
