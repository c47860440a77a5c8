/** For tests of stop and start. */
import { ConvergenceChecker, type ConvergenceOptions } from '../../model/convergence/checker.js';
import { createObservedState, applyWatchEvent, type ConvergenceVerdict } from '../../model/convergence/observed.js';
import type { WatchEvent } from '../../proto/gen/swarm/v1/WatchEvent.js';
import type { World } from './orchestrator.js';

/** Returns what a command that watches all services would say of this one. */
export function verdictOf(
  w: World,
  id: string,
  which: Omit<ConvergenceOptions, 'serviceIds'> = {},
): ConvergenceVerdict {
  const { services, tasks, nodes } = w.store.view;
  const seen = createObservedState();
  const events = [
    ...[...services.values()].map((service) => ({ service })),
    ...[...tasks.values()].map((task) => ({ task })),
    ...[...nodes.values()].map((node) => ({ node })),
    { synced: true },
  ];
  for (const event of events) applyWatchEvent(seen, event as WatchEvent);
  return new ConvergenceChecker(w.clock, { ...which, serviceIds: [id] }).evaluate(seen).verdicts[0]!;
}

export async function stopAndSettle(w: World, ...ids: string[]): Promise<void> {
  await w.setStopped(true, ...ids);
  await w.settle();
}

/** Starts the services. Returns a function that gives the verdict of the command on one of them. */
export async function start(w: World, ...ids: string[]): Promise<(id: string) => ConvergenceVerdict> {
  const started = ids.map((id) => w.service(id));
  await w.setStopped(false, ...ids);
  return (id) => verdictOf(w, id, { started });
}
