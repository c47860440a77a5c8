import { FeatureLevelLoop } from './cluster/features/level-loop.js';
import { DatasetRecorder } from './data/volumes/dataset-recorder.js';
import { FolderTracker } from './data/volumes/folder-tracker.js';
import { VolumeTracker } from './data/volumes/tracker.js';
import { Allocator } from './routes/allocator/allocator.js';
import { UpgradeGateLoop } from './services/app-upgrades/gate-loop.js';
import { GrantRemover } from './services/cleanup/grant-remover.js';
import { NetworkRemover } from './services/cleanup/network-remover.js';
import { PayloadRemover } from './services/cleanup/payload-remover.js';
import { VariableValueRemover } from './services/cleanup/value-remover.js';
import { Deployer, type DeployerOptions } from './services/deploys/deployer.js';
import { DrainingLimiter } from './services/orchestrator/draining-limiter.js';
import { Evictor } from './services/orchestrator/evictor.js';
import { Orchestrator, type OrchestratorOptions } from './services/orchestrator/orchestrator.js';
import { TaskReaper } from './services/orchestrator/task-reaper.js';
import { RebalanceOnJoin } from './services/rebalance/on-join.js';
import { RebootLoop } from './services/reboots/reboot-loop.js';
import { RemovedStackReaper } from './services/removals/expirer.js';
import { RevisionRecorder } from './services/revisions/recorder.js';
import { RunReconciler } from './services/runs/reconciler.js';
import { Scheduler } from './services/scheduler/scheduler.js';
import type { LeaderLoop } from './store/types.js';

export type CoreLoopOptions = OrchestratorOptions & DeployerOptions;

/**
 * Creates the leader's core reconciliation loops, those that need only the cluster store, in the order in which they
 * start. "Payloads" are secrets and configs, "grants" are users' certificates and sign-ins, and "runs" are the one-off
 * tasks of `swarm run`.
 *
 * - `VariableValueRemover` deletes old values of a stack's stored variables once nothing refers to them.
 * - `RemovedStackReaper` deletes a removed stack for good, after the hours in which a rollback can undo the removal.
 * - `FeatureLevelLoop` raises the cluster's feature level once all managers support a higher one.
 */
export const createCoreLoops = (options: CoreLoopOptions): LeaderLoop[] => [
  new Orchestrator(options),
  new Allocator(options),
  new NetworkRemover(options),
  new PayloadRemover(options),
  new VariableValueRemover(options),
  new GrantRemover(options),
  new Evictor(options),
  new DrainingLimiter(options),
  new RunReconciler(options),
  new TaskReaper(options),
  new VolumeTracker(options),
  new FolderTracker(options),
  new DatasetRecorder(options),
  new Scheduler(options),
  new RebalanceOnJoin(options),
  new RebootLoop(options),
  new RevisionRecorder(options),
  new Deployer(options),
  new UpgradeGateLoop(options),
  new RemovedStackReaper(options),
  new FeatureLevelLoop(options),
];
