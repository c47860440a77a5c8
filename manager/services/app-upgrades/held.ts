/** Lists the app upgrades that wait at their gates, each with the writes that let it go on or end it. Pure. */
import { getErrorMessage, SwarmError, swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { truncateToBytes } from '../../../lib/truncate.js';
import {
  createUpgradeGate,
  isAutoUpdated,
  findLastAdmittedRevision,
  isRevisionHeldAtGate,
  isServiceHeldAtGate,
} from '../../../model/app-upgrade/state.js';
import { isRevisionInProgress } from '../../../model/revision/stack-history.js';
import { canSkipOnRollback } from '../../../model/service/migration.js';
import { isUpdatePaused } from '../../../model/service/update-state.js';
import type { AppUpgrade, AppUpgradeGate, Service, ServiceSpec, StackRevision } from '../../../proto/types.js';
import { listDataChanges } from '../../rules/specs/app-upgrades.js';
import { createUpdateStatus } from '../../rules/specs/service-changes.js';
import { buildServiceRestoration } from '../../rules/specs/service-writes.js';
import type { StoreChange, StoreMoment } from '../../store/types.js';
import { endRevision, writeRevision } from '../deploys/revision.js';
import { listStackServices } from '../deploys/stack.js';
import { buildReplacedVariablesRestore, findRestoredValues } from '../deploys/variables.js';

export interface HeldUpgrade {
  gate: AppUpgradeGate;
  /** The specifications that wait, and for a deploy also those that it leaves as they are. */
  specs: readonly ServiceSpec[];
  /** A user has changed one service. False for a deploy, and for `x-auto-update`. */
  isManualUpdate: boolean;
  /** Returns those of `specs` that are upgrades or migrations. */
  listUpgraded(): ServiceSpec[];
  writeGate(gate: AppUpgradeGate): StoreChange[];
  /** `why` is a clause, such as "the backup before the upgrade has failed". `wasTried`: the new version is the cause. */
  fail(why: string, options?: { wasTried: boolean }): StoreChange[];
}

export function listHeldUpgrades(moment: StoreMoment, stack: string): HeldUpgrade[] {
  const last = moment.view.stackRevisions.byStack(stack).at(-1);
  const deploys = last && isRevisionInProgress(last) && isRevisionHeldAtGate(last) ? [last] : [];
  const services = listStackServices(moment.view, stack).filter(
    (service) => isServiceHeldAtGate(service) && !isUpdatePaused(service),
  );
  return [
    ...deploys.flatMap((revision) => toHeldDeploy(moment, revision) ?? []),
    ...services.flatMap((service) => toHeldUpdate(moment, service) ?? []),
  ];
}

const truncate = (text: string): string => truncateToBytes(text, limits.status_text_bytes_max);

function toHeldDeploy(moment: StoreMoment, revision: StackRevision): HeldUpgrade | undefined {
  if (!revision.upgrade_gate) return undefined;
  return {
    gate: revision.upgrade_gate,
    specs: revision.services,
    isManualUpdate: false,
    listUpgraded: () => listDataChanges(moment.view, revision.services),
    writeGate: (upgrade_gate) => [writeRevision('update', { ...revision, upgrade_gate })],
    fail: (why) => {
      const history = moment.view.stackRevisions.byStack(revision.stack);
      const deployed_values = findRestoredValues(history, findLastAdmittedRevision(history));
      // There is nothing to roll back.
      const unchanged = { ...revision, deployed_values, rollback_on_failure: false };
      const message = truncate(`no service was changed, since ${why}`);
      return [
        writeRevision('update', endRevision(moment, unchanged, { state: 'failed', message })),
        ...buildReplacedVariablesRestore(moment.view, revision),
      ];
    },
  };
}

const writeService = (object: Service): StoreChange => ({ action: 'update', kind: 'service', object });

function toHeldUpdate(moment: StoreMoment, service: Service): HeldUpgrade | undefined {
  const { app_upgrade: upgrade } = service;
  if (!upgrade?.gate) return undefined;
  return {
    gate: upgrade.gate,
    specs: [service.spec],
    isManualUpdate: !isAutoUpdated(moment.view.serviceRevisions.byService(service.id), upgrade),
    listUpgraded: () => [service.spec],
    writeGate: (gate) => {
      const backup_set = upgrade.backup_set || (gate.phase === 'passed' ? gate.backup_id : '');
      return [writeService({ ...service, app_upgrade: { ...upgrade, gate, backup_set } })];
    },
    fail: (why, { wasTried } = { wasTried: false }) => {
      try {
        return revertUpdate(moment, service, upgrade, why, wasTried);
      } catch (error) {
        if (!(error instanceof SwarmError)) throw error;
        return [pauseUpdate(moment, service, upgrade, `${why}; ${getErrorMessage(error)}`)];
      }
    },
  };
}

/** Gives the service the specification that its tasks still have. Throws if that is no longer valid. */
function revertUpdate(
  moment: StoreMoment,
  service: Service,
  upgrade: AppUpgrade,
  why: string,
  wasTried: boolean,
): StoreChange[] {
  const { view } = moment;
  const { id, spec, auto_update_status: checks } = service;
  const former = view.serviceRevisions.byService(id).find(({ number }) => number === upgrade.former_revision);
  if (!former) throw swarmError('SERVICE_REVISION_UNKNOWN', { name: spec.name, number: upgrade.former_revision });
  const specs = [...view.services.values()].map((other) => other.spec);
  const skipsRun = canSkipOnRollback(specs, former.spec);
  // The update of a version that has failed must not go on.
  const status =
    former.outcome === 'failed'
      ? createUpdateStatus(moment, 'paused', truncate(`update paused since ${why}`))
      : createUpdateStatus(moment, 'rollback_started', truncate(`update rolled back since ${why}`));
  const completion = {
    state: 'rollback_completed',
    completed_at: status.started_at,
    message: truncate(`update rolled back since ${why}`),
    undated: false,
  } as const;
  const complete = (restored: Service): Service => ({
    ...restored,
    // As after an automatic rollback, the version that was taken back is no target of another.
    previous_spec: null,
    // A job or a migration has no update that would complete the rollback.
    update_status: { ...status, ...(restored.update_status ? {} : completion), reason_code: 'gate_failed' },
    // The next check takes an untried image again, and skips one that has failed.
    auto_update_status: checks && { ...checks, image: wasTried ? upgrade.image : '', problem: truncate(why) },
  });
  return buildServiceRestoration(moment, service, former.spec, { isAutomatic: true, skipsRun }).map((change) =>
    change.kind === 'service' ? { ...change, object: complete(change.object) } : change,
  );
}

/** The gate stays closed. If a user resumes the update, another backup begins. */
function pauseUpdate(moment: StoreMoment, service: Service, upgrade: AppUpgrade, why: string): StoreChange {
  const status = createUpdateStatus(moment, 'paused', truncate(`update paused since ${why}`));
  return writeService({
    ...service,
    update_status: { ...status, reason_code: 'gate_failed' },
    app_upgrade: { ...upgrade, gate: createUpgradeGate(upgrade.gate?.rehearses ?? false) },
  });
}
