/**
 * Removes the temporary copy of a stack that a restore test has created, including its data. Touches only objects that
 * belong to the copy, and is idempotent.
 */
import { sleep, SECOND } from '../../../lib/clock.js';
import { hasCode, messageOf } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { COPY_LABEL, STACK_LABEL } from '../../../model/labels.js';
import { copiesOf } from '../../../model/volume/refs.js';
import { variablesRemoval } from '../../rules/objects/variables.js';
import { shownNode } from '../../rules/volumes/find.js';
import type { Table } from '../../store/types.js';
import { NetworkApi } from '../../routes/networks/requests.js';
import { servicesOf } from '../deploys/stack.js';
import { configApi, secretApi } from '../requests/payload-api.js';
import { mountedNames } from './restore-plan.js';
import { stopServices } from './restore.js';
import type { StackRun } from './stack-run.js';

type Labelled = { id: string; spec: { name: string; labels: Record<string, string> } };

export async function removeCopy(run: StackRun): Promise<void> {
  const { view, stack, options } = run;
  const own = <Stored extends Labelled>(table: Table<Stored>): Stored[] =>
    [...table.values()].filter(
      ({ spec: { name, labels } }) => name !== '' && labels[STACK_LABEL] === stack && COPY_LABEL in labels,
    );
  // Stop the services first: a node that is still preparing a task would create its volumes again.
  if (own(view.services).length === servicesOf(view, stack).length) await stopServices(run);
  const { services, volumes } = run.operation;
  const names = [
    ...new Set([...services.flatMap(({ spec }) => mountedNames(spec)), ...volumes.map(({ name }) => name)]),
  ];
  const tasks = () =>
    names.flatMap((name) => [...view.tasks.byVolume(name)].map(({ node_id: nodeId }) => ({ name, nodeId })));
  const records = () => names.flatMap((name) => [...view.volumes.byName(name)]);
  // Include the locations of tasks, since a volume that has only the project's files has no record.
  const places = [...tasks(), ...records().flatMap(copiesOf)].filter(({ nodeId }) => nodeId !== '');

  const warnings: string[] = [];
  const attempt = (what: string, removal: Promise<unknown>): Promise<unknown> =>
    removal.catch((error: unknown) => {
      run.signal.throwIfAborted();
      if (!hasCode(error, 'NOT_FOUND')) warnings.push(`cannot remove ${what}: ${messageOf(error)}`);
    });
  while (own(view.services).length > 0)
    await run.advance(() => ({
      changes: own(view.services)
        .slice(-1)
        .map((object) => ({ action: 'remove', kind: 'service', object })),
    }));
  await run.until(() => tasks().length === 0, limits.set_removal_ms);
  if (run.operation.variables) await run.advance(() => ({ changes: variablesRemoval(view, stack) }));
  const removals = [
    [view.secrets, secretApi(options)],
    [view.configs, configApi(options)],
    [view.networks, new NetworkApi(options)],
  ] as const;
  for (const [table, api] of removals)
    for (const { id, spec } of own<Labelled>(table))
      await attempt(spec.name, api.remove({ ref: id, when_unused: true }));
  for (const [ref, place] of new Map(places.map((each) => [`${shownNode(view, each.nodeId)}:${each.name}`, each])))
    await attempt(ref, removeVolume(run, place));
  await run.advance(() => ({
    operation: { warnings: [...run.operation.warnings, ...warnings] },
    changes: warnings.length > 0 ? [] : records().map((object) => ({ action: 'remove', kind: 'volume', object })),
  }));
}

/** Retries while the volume is in use, since the node may still be removing a task's container. */
async function removeVolume(
  { options: { callNode, clock }, signal }: StackRun,
  { name, nodeId }: { name: string; nodeId: string },
): Promise<void> {
  for (const deadline = clock.monotonic() + limits.set_removal_ms; ; await sleep(clock, SECOND, signal)) {
    try {
      return void (await callNode(nodeId, 'volume-remove', { name }, { signal }));
    } catch (error) {
      const isBusy = hasCode(error, 'IN_USE') || hasCode(error, 'ENGINE_REFUSED');
      if (!isBusy || clock.monotonic() > deadline) throw error;
    }
  }
}
