/**
 * Cleans up after a restore test, which restores a stack's backup as a temporary copy of the stack. Removes that copy,
 * including its data. Touches only the copy's objects, which have COPY_LABEL, and is idempotent. `run` is the test in
 * progress: `run.operation` is its stored record, and `run.advance` commits one transaction.
 */
import { sleep, type Millis } from '../../../lib/clock.js';
import { hasCode, getErrorMessage } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { COPY_LABEL, STACK_LABEL } from '../../../model/labels.js';
import { listKnownCopies } from '../../../model/volume/refs.js';
import { buildVariablesRemoval } from '../../rules/objects/variables.js';
import { formatNodeName } from '../../rules/volumes/find.js';
import type { ReadonlyTable } from '../../store/object-table.js';
import { NetworkApi } from '../../routes/networks/requests.js';
import { listStackServices } from '../deploys/stack.js';
import { createConfigApi, createSecretApi } from '../requests/payload-api.js';
import { listMountedVolumeNames } from './restore-plan.js';
import { stopStackServices } from './restore.js';
import type { StackOperationRun } from './stack-run.js';

/** An upgrade may wait for the removal. */
const RETRY_DELAY: Millis = 200;

type Labelled = { id: string; spec: { name: string; labels: Record<string, string> } };

export async function removeTestCopy(run: StackOperationRun): Promise<void> {
  const { view, stack, options } = run;
  /** An empty name marks a secret or config that is already removed. */
  const listCopyObjects = <Stored extends Labelled>(table: ReadonlyTable<Stored>): Stored[] =>
    [...table.values()].filter(
      ({ spec: { name, labels } }) => name !== '' && labels[STACK_LABEL] === stack && COPY_LABEL in labels,
    );
  // Stop the services first: a node that is still preparing a task would create its volumes again. `stopStackServices`
  // stops the whole stack, so call it only if all of the stack's services belong to the test copy.
  if (listCopyObjects(view.services).length === listStackServices(view, stack).length) await stopStackServices(run);
  const { services, volumes } = run.operation;
  const anonymous = services.flatMap(({ spec }) => [...view.volumes.byOwner(spec.name)]);
  const names = [
    ...new Set([
      ...services.flatMap(({ spec }) => listMountedVolumeNames(spec)),
      ...[...volumes, ...anonymous].map(({ name }) => name),
    ]),
  ];
  const listTaskLocations = () =>
    names.flatMap((name) => [...view.tasks.byVolume(name)].map(({ node_id: nodeId }) => ({ name, nodeId })));
  const listVolumeRecords = () => names.flatMap((name) => [...view.volumes.byName(name)]);
  // Finds the volumes' nodes from the tasks as well as from the volume records in the cluster store. A volume that
  // holds only files uploaded by a deploy, and that no task has written to, has no record.
  const locations = [...listTaskLocations(), ...listVolumeRecords().flatMap(listKnownCopies)].filter(
    ({ nodeId }) => nodeId !== '',
  );

  const warnings: string[] = [];
  const tryRemove = (what: string, removal: Promise<unknown>): Promise<unknown> =>
    removal.catch((error: unknown) => {
      run.signal.throwIfAborted();
      if (!hasCode(error, 'NOT_FOUND')) warnings.push(`cannot remove ${what}: ${getErrorMessage(error)}`);
    });
  while (listCopyObjects(view.services).length > 0)
    await run.advance(() => ({
      changes: listCopyObjects(view.services)
        .slice(-1)
        .map((object) => ({ action: 'remove', kind: 'service', object })),
    }));
  await run.waitUntil(() => listTaskLocations().length === 0, limits.set_removal_ms);
  if (run.operation.variables) await run.advance(() => ({ changes: buildVariablesRemoval(view, stack) }));
  const removals = [
    [view.secrets, createSecretApi(options)],
    [view.configs, createConfigApi(options)],
    [view.networks, new NetworkApi(options)],
  ] as const;
  for (const [table, api] of removals)
    for (const { id, spec } of listCopyObjects<Labelled>(table))
      await tryRemove(spec.name, api.remove({ ref: id, when_unused: true }));
  /** No later attempt could remove these, and their records would make the next test wait for that node. */
  const abandoned: string[] = [];
  for (const [ref, location] of new Map(
    locations.map((entry) => [`${formatNodeName(view, entry.nodeId)}:${entry.name}`, entry]),
  ))
    if (view.nodes.get(location.nodeId)) await tryRemove(ref, removeVolume(run, location));
    else abandoned.push(`cannot remove ${ref}: its node was removed`);
  await run.advance(() => ({
    operation: { warnings: [...run.operation.warnings, ...warnings, ...abandoned] },
    changes:
      warnings.length > 0 ? [] : listVolumeRecords().map((object) => ({ action: 'remove', kind: 'volume', object })),
  }));
}

/** Retries while the volume is in use, since the node may still be removing a task's container. */
async function removeVolume(
  { options: { callNode, clock }, signal }: StackOperationRun,
  { name, nodeId }: { name: string; nodeId: string },
): Promise<void> {
  for (const deadline = clock.monotonic() + limits.set_removal_ms; ; await sleep(clock, RETRY_DELAY, signal)) {
    try {
      return void (await callNode(nodeId, 'volume-remove', { name }, { signal }));
    } catch (error) {
      const isBusy = hasCode(error, 'IN_USE') || hasCode(error, 'ENGINE_REFUSED');
      if (!isBusy || clock.monotonic() > deadline) throw error;
    }
  }
}
