/**
 * Plans as text and as JSON. Neither contains credentials or the data of secrets, because the operations do not show
 * them.
 */
import { isOneOffJob } from '../../model/service/mode.js';
import type { ServiceDiff } from './compare.js';
import { describeDifference, type Difference } from '../../model/words/differences.js';
import { stepOf, type Action, type Operation, type Plan, type Step } from './operations.js';

/** The managers' prediction of a plan's effects, with warnings. */
export interface Outlook {
  services: ReadonlyMap<string, ServiceOutlook>;
  warnings: readonly string[];
}
export interface ServiceOutlook {
  /** Tasks that would be replaced, for people: "shop_web.1 on host-1". */
  restarts: string[];
  /** Numbers of tasks: new ones, those that stop without a successor, and those that find no node. */
  created: number;
  stopped: number;
  /** Restarted tasks that must stop first, because their successors need their place. */
  stoppedFirst: number;
  unplaced: number;
  unplacedReason: string;
}

const SIGNS: Record<Action, string> = { create: '+', update: '~', unchanged: '=', remove: '-' };
const DONE: Record<Action, string> = {
  create: 'to create',
  update: 'to update',
  remove: 'to remove',
  unchanged: 'unchanged',
};

export interface Detail {
  /** Lists every setting of a new service, instead of a summary. */
  verbose?: boolean | undefined;
}

/** Renders the whole plan for people: its operations in order, with every setting that changes. */
export function renderPlan(plan: Plan, { services, warnings }: Outlook, detail: Detail = {}): string {
  const { stack, operations, restores } = plan;
  const counts = Object.entries(DONE).flatMap(([action, words]) => {
    const count = operations.filter((operation) => operation.action === action).length;
    return count > 0 ? [`${count} ${words}`] : [];
  });
  return asLines([
    `Stack ${stack}${restores === undefined ? '' : `, back to revision ${restores}`}: ${counts.join(', ') || 'nothing to do'}`,
    ...operations.flatMap((operation) => describe(operation, detail, effectLines(operation, plan, services))),
    ...warnings.map((warning) => `Warning: ${warning}`),
  ]);
}

/** The keys of labels may have line breaks, which must not pose as further operations. */
const asLines = (lines: readonly string[]): string =>
  lines.map((line) => `${line.replaceAll('\n', '\\x0a')}\n`).join('');

type Entry = Pick<Step, 'action' | 'kind' | 'name' | 'differences'> & { why?: string };

function describe(entry: Entry, detail: Detail, effects: readonly string[] = []): string[] {
  const { action, kind, name, why } = entry;
  const lines = [...settingLines(entry, detail), ...effects];
  return [`${SIGNS[action]} ${kind} ${name}${why ? ` (${why})` : ''}`, ...lines.map((line) => `    ${line}`)];
}

function effectLines(operation: Operation, { restores }: Plan, outlooks: Outlook['services']): string[] {
  if (operation.kind !== 'service') return [];
  const { action, name, spec, changes } = operation;
  const outlook = outlooks.get(name);
  const effects = outlook ? effectsOf(outlook) : [];
  if (restores !== undefined && action !== 'unchanged' && spec && isOneOffJob(spec))
    return [...effects, 'the job is not run again'];
  const isOfPolicies = action === 'update' && changes.every(({ field }) => field.startsWith('Volumes'));
  return isOfPolicies && effects.length === 0 ? ['restarts no task'] : effects;
}

function settingLines({ action, kind, differences }: Entry, { verbose }: Detail): string[] {
  if (action !== 'create') return differences.map(describeDifference);
  return kind === 'service' && !verbose ? [summary(differences)] : differences.map(setting);
}

const setting = ({ key, new: value }: Difference): string => `${key}: ${value}`;

const MAIN_KEYS = ['image', 'deploy.mode', 'deploy.replicas', 'ports'];

/** Returns the main settings of a new service, and the names of its other sections. */
function summary(all: readonly Difference[]): string {
  const main = all.filter(({ key }) => MAIN_KEYS.includes(key));
  const sections = all.flatMap((one) =>
    main.includes(one) ? [] : (/^(?:deploy\.)?([^.[]+)/.exec(one.key)?.[1] ?? []),
  );
  const others = sections.length > 0 ? [`also ${[...new Set(sections)].join(', ')}`] : [];
  return [...main.map(setting), ...others].join('; ');
}

const tasks = (count: number): string => (count === 1 ? '1 task' : `${count} tasks`);

function effectsOf(outlook: ServiceOutlook): string[] {
  const { restarts, created, stopped, stoppedFirst, unplaced, unplacedReason } = outlook;
  // `created` also counts the successors of restarted tasks.
  const added = created - restarts.length;
  return [
    ...(added > 0 ? [`starts ${tasks(added)}`] : []),
    ...(restarts.length > 0 ? [`restarts ${tasks(restarts.length)}: ${restarts.join(', ')}`] : []),
    ...(stoppedFirst > 0 ? [`stops ${tasks(stoppedFirst)} before the successor starts, which needs their place`] : []),
    ...(stopped > 0 ? [`stops ${tasks(stopped)}`] : []),
    ...(unplaced > 0 ? [`${tasks(unplaced)} would not fit: ${unplacedReason}`] : []),
  ];
}

/** Returns the same as JSON, for programs. */
export function planJson({ stack, restores, operations }: Plan, { services, warnings }: Outlook): object {
  return {
    stack,
    ...(restores !== undefined && { restores }),
    operations: operations.map((operation) => {
      const { action, kind, name, id, changes } = stepOf(operation);
      return { action, kind, name, id, changes, ...extras(operation, services) };
    }),
    warnings,
  };
}

function extras(operation: Operation, services: Outlook['services']): object {
  switch (operation.kind) {
    case 'service':
      return { ...services.get(operation.name), ...(operation.why && { why: operation.why }) };
    case 'network':
      return { kept: operation.kept };
    case 'secret':
    case 'config':
      return { why: operation.why };
  }
}

/** The differences between a revision of a stack and another one. */
export interface StackDiff {
  stack: string;
  from: number;
  /** Null: the services as they are now. */
  to: number | null;
  services: readonly ServiceDiff[];
}

export function renderDiff({ stack, from, to, services }: StackDiff, detail: Detail = {}): string {
  const title = `Stack ${stack}, from revision ${from} to ${to === null ? 'now' : `revision ${to}`}`;
  if (services.length === 0) return asLines([`${title}: no differences`]);
  return asLines([`${title}:`, ...services.flatMap((service) => describe(service, detail))]);
}

export const diffJson = ({ services, ...rest }: StackDiff): object => ({
  ...rest,
  services: services.map(({ action, name, changes }) => ({ action, name, changes })),
});

/** Returns a line of progress in Docker's wording, or undefined if there is nothing to report. */
export function progressLine({ action, kind, name, id, differences }: Step): string | undefined {
  const withId = kind === 'service' && id !== null ? `${name} (id: ${id})` : name;
  switch (action) {
    case 'create':
      return `Creating ${kind} ${name}`;
    case 'update':
      return `Updating ${kind} ${withId}: ${differences.map(({ key }) => key).join(', ')}`;
    case 'unchanged':
      return kind === 'service' ? `Unchanged ${kind} ${withId}` : undefined;
    case 'remove':
      return `Removing ${kind} ${withId}`;
  }
}
