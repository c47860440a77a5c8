/**
 * Formats plans as text and as JSON. Neither contains credentials or the data of secrets, because the operations do not
 * show them.
 */
import { maskedDifferences } from '../../model/access/passwords.js';
import { describeDowntime, encodeDowntimes } from '../../model/disruption/words.js';
import type { ServiceDowntime } from '../../proto/gen/swarm/v1/ServiceDowntime.js';
import type { ServiceDiff } from './compare.js';
import { describeDifference, type Difference } from '../../model/words/differences.js';
import { effectsOfOperation, type ServiceOutlook } from './effects.js';
import { stepOf, type Action, type Operation, type Plan, type Step } from './operations.js';

/** The managers' prediction of a plan's effects, with warnings. */
export interface Outlook {
  services: ReadonlyMap<string, ServiceOutlook>;
  warnings: readonly string[];
  downtimes?: readonly ServiceDowntime[];
  /**
   * The changes that would give a service older data, which need the user's consent. They are among the warnings too.
   */
  olderData?: readonly string[];
  /** Notes that only the printed plan shows. A deploy does not print them. */
  notes?: readonly string[];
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
  showPasswords?: boolean | undefined;
}

/** Renders the whole plan as text: its operations in order, with every setting that changes. */
export function renderPlan(plan: Plan, outlook: Outlook, detail: Detail = {}): string {
  const { services, warnings, notes = [], downtimes = [] } = outlook;
  const { stack, operations, restores, orphans, setVariables } = plan;
  const counts = Object.entries(DONE).flatMap(([action, words]) => {
    const count = operations.filter((operation) => operation.action === action).length;
    return count > 0 ? [`${count} ${words}`] : [];
  });
  const effectLines = (operation: Operation): string[] =>
    effectsOfOperation(operation, plan, services).map(({ text }) => text);
  return asLines([
    `Stack ${stack}${restores === undefined ? '' : `, back to revision ${restores}`}: ${counts.join(', ') || 'nothing to do'}`,
    ...operations.flatMap((operation) => describe(withoutStackKeys(operation), detail, effectLines(operation))),
    ...stackKeyLines(operations, detail),
    ...(orphans ? [`Note: ${describeOrphans(orphans)}`] : []),
    ...(setVariables ? [`Note: the deploy stores ${setVariables.join(', ')}`] : []),
    ...notes.map((note) => `Note: ${note}`),
    ...downtimes.map(describeDowntime),
    ...warnings.map((warning) => `Warning: ${warning}`),
  ]);
}

export const describeOrphans = (names: readonly string[]): string =>
  names.length === 1
    ? `${names.join()} is not in the file, and stays. --prune removes it`
    : `${names.join(', ')} are not in the file, and stay. --prune removes them`;

/** Escapes line breaks, since the key of a label could otherwise pose as a further operation. */
const asLines = (lines: readonly string[]): string =>
  lines.map((line) => `${line.replaceAll('\n', '\\x0a')}\n`).join('');

type Entry = Pick<Step, 'action' | 'kind' | 'name' | 'differences' | 'why' | 'files'>;

/** Every service has a copy of the top-level `x-backup`, but a plan shows its changes only once. */
const isOfStack = ({ key }: Difference): boolean => /^x-backup\b(?!\.excluded)/.test(key);

function withoutStackKeys(entry: Entry): Entry {
  const differences = entry.differences.filter((one) => !isOfStack(one));
  const isOnlyChange = differences.length === 0 && entry.differences.length > 0;
  return { ...entry, differences, ...(isOnlyChange && { why: entry.why || 'x-backup' }) };
}

function stackKeyLines(entries: readonly Entry[], { verbose }: Detail): string[] {
  const shown = entries.filter(({ action }) => action === 'update' || (verbose && action === 'create'));
  const lines = shown.flatMap((entry) =>
    settingLines({ ...entry, differences: entry.differences.filter(isOfStack) }, { verbose }),
  );
  return lines.length > 0 ? ['For the whole stack:', ...[...new Set(lines)].map((line) => `    ${line}`)] : [];
}

function describe(entry: Entry, detail: Detail, effects: readonly string[] = []): string[] {
  const { action, kind, name, why, files = [] } = entry;
  const lines = [...settingLines(entry, detail), ...files, ...effects];
  return [`${SIGNS[action]} ${kind} ${name}${why ? ` (${why})` : ''}`, ...lines.map((line) => `    ${line}`)];
}

function settingLines({ action, kind, differences: all }: Entry, { verbose, showPasswords }: Detail): string[] {
  const differences = showPasswords ? all : maskedDifferences(all);
  if (action !== 'create') return differences.map(describeDifference);
  return kind === 'service' && !verbose ? [summary(differences)] : differences.map(setting);
}

const setting = ({ key, new: value }: Difference): string => `${key}: ${value}`;

const MAIN_KEYS = ['image', 'deploy.mode', 'deploy.replicas', 'ports'];

/** Returns the main settings of a new service, and the names of its other sections. */
function summary(all: readonly Difference[]): string {
  const main = all.filter(({ key }) => MAIN_KEYS.includes(key) || key.startsWith('deploy.x-route'));
  const sections = all.flatMap((one) =>
    main.includes(one) ? [] : (/^(?:deploy\.)?([^.[]+)/.exec(one.key)?.[1] ?? []),
  );
  const others = sections.length > 0 ? [`also ${[...new Set(sections)].join(', ')}`] : [];
  return [...main.map(setting), ...others].join('; ');
}

/** Returns the plan in its JSON form, for scripts. */
export function planJson({ stack, restores, operations, orphans, setVariables }: Plan, outlook: Outlook): object {
  const { services, warnings, downtimes = [] } = outlook;
  return {
    stack,
    ...(restores !== undefined && { restores }),
    operations: operations.map((operation) => {
      const { action, kind, name, id, changes } = stepOf(operation);
      return { action, kind, name, id, changes, ...extras(operation, services) };
    }),
    ...(orphans && { orphans }),
    ...(setVariables && { set: setVariables }),
    ...encodeDowntimes(downtimes),
    warnings,
  };
}

function extras(operation: Operation, services: Outlook['services']): object {
  switch (operation.kind) {
    case 'service':
      return {
        ...services.get(operation.name),
        ...(operation.why && { why: operation.why }),
        ...(operation.files && { files: operation.files }),
      };
    case 'network':
      return { kept: operation.kept };
    case 'secret':
    case 'config':
      return { why: operation.why };
  }
}

/** The differences between two revisions of a stack. */
export interface StackDiff {
  stack: string;
  from: number;
  /** Null: the stack's current services. */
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
export function progressLine({ action, kind, name, id, differences, why = '', isRetry }: Step): string | undefined {
  const withId = kind === 'service' && id !== null ? `${name} (id: ${id})` : name;
  switch (action) {
    case 'create':
      return `Creating ${kind} ${name}`;
    case 'update':
      if (isRetry) return `Retrying ${kind} ${withId}: ${why}`;
      return `Updating ${kind} ${withId}: ${differences.map(({ key }) => key).join(', ') || why}`;
    case 'unchanged':
      return kind === 'service' ? `Unchanged ${kind} ${withId}` : undefined;
    case 'remove':
      return `Removing ${kind} ${withId}`;
  }
}
