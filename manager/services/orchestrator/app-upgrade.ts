/** The orchestrator's part of an app upgrade: it waits for the gate, and records the first start of the new image. */
import { describeGateWait } from '../../../model/app-upgrade/rehearsal.js';
import { findCurrentAppUpgrade, isServiceHeldAtGate } from '../../../model/app-upgrade/state.js';
import type { Service } from '../../../proto/types.js';
import type { ReconcilePlan, StartBlocker } from '../../rules/tasks/plan.js';
import { judgeUpgradeStart } from '../../rules/tasks/upgrade-start.js';

/** The wait is that for a dependency, so the old version keeps its slots meanwhile. */
export function findGateBlocker(service: Service): StartBlocker | undefined {
  const gate = service.app_upgrade?.gate;
  if (!gate || !isServiceHeldAtGate(service)) return undefined;
  const summary = describeGateWait(gate);
  return { message: `waiting for ${summary}`, summary, services: [] };
}

/**
 * Records that the new image has started, since the tasks that prove it are deleted in time. Returns whether it changed
 * the service.
 */
export function recordUpgradeStart(plan: ReconcilePlan, service: Service): boolean {
  const upgrade = findCurrentAppUpgrade(service);
  if (!upgrade || upgrade.has_started || isServiceHeldAtGate(service)) return false;
  plan.watchesOwnTasks = true;
  if (judgeUpgradeStart(plan.view, service) !== 'started') return false;
  plan.updateService({ ...service, app_upgrade: { ...upgrade, has_started: true }, former_app_upgrade: null });
  return true;
}
