/**
 * Formats the plans of deploys and rollbacks as text and as JSON. Neither contains credentials or the data of secrets,
 * because the operations do not show them. A revision is a stored deploy, and the plan of a rollback `restores` one.
 * `orphans` are services that still run, but are no longer in the stack files. `setVariables` names the variables that
 * the deploy stores in the cluster.
 */
import { mergeSentences } from '../../lib/merge-sentences.js';
import { maskDifferences, maskJsonValue } from '../../model/access/passwords.js';
import { describeDowntimes, encodeDowntimes } from '../../model/disruption/format.js';
import { formatPlaceholder } from '../../model/variables/placeholders.js';
import type { FieldChange } from '../../model/words/field-changes.js';
import type { AppUpgradePreview } from '../../proto/gen/swarm/v1/AppUpgradePreview.js';
import type { ServiceDowntime } from '../../proto/gen/swarm/v1/ServiceDowntime.js';
import type { ServiceDiff } from './compare.js';
import { describeDifference, type SettingDifference } from '../../model/words/differences.js';
import { listOperationEffects, type ServiceImpact } from './effects.js';
import { toPlanStep, type PlanAction, type PlanOperation, type DeployPlan, type PlanStep } from './operations.js';

/** The managers' prediction of a plan's effects, with warnings. */
export interface PlanImpact {
  services: ReadonlyMap<string, ServiceImpact>;
  warnings: readonly string[];
  downtimes?: readonly ServiceDowntime[];
  appUpgrade?: AppUpgradePreview | null;
  /** Notes that only the printed plan shows. A deploy does not print them. */
  notes?: readonly string[];
}

const ACTION_SIGNS: Record<PlanAction, string> = { create: '+', update: '~', unchanged: '=', remove: '-' };
const ACTION_LABELS: Record<PlanAction, string> = {
  create: 'to create',
  update: 'to update',
  remove: 'to remove',
  unchanged: 'unchanged',
};

/** `--verbose` and JSON name all tasks that restart. */
const TASK_NAMES_MAX = 12;

export interface PlanRenderOptions {
  /** Lists every setting of a new service, instead of a summary. */
  verbose?: boolean | undefined;
  showPasswords?: boolean | undefined;
}

/** Renders the whole plan as text: its operations in order, with every setting that changes. */
export function renderPlan(plan: DeployPlan, impact: PlanImpact, options: PlanRenderOptions = {}): string {
  const { services, warnings, notes = [], downtimes = [] } = impact;
  const { stack, operations, restores, orphans, inactive, setVariables } = plan;
  const counts = Object.entries(ACTION_LABELS).flatMap(([action, label]) => {
    const count = operations.filter((operation) => operation.action === action).length;
    return count > 0 ? [`${count} ${label}`] : [];
  });
  const listEffectLines = (operation: PlanOperation): string[] =>
    listOperationEffects(operation, plan, services, options.verbose ? Infinity : TASK_NAMES_MAX).map(
      ({ text }) => text,
    );
  return joinLines([
    `Stack ${stack}${restores === undefined ? '' : `, back to revision ${restores}`}: ${counts.join(', ') || 'nothing to do'}`,
    ...operations.flatMap((operation) => formatEntry(withoutStackKeys(operation), options, listEffectLines(operation))),
    ...formatStackLevelChanges(operations, options),
    ...describeOrphans(orphans, inactive).map((note) => `Note: ${note}`),
    ...(setVariables ? [`Note: the deploy stores ${setVariables.join(', ')}`] : []),
    ...notes.map((note) => `Note: ${note}`),
    ...describeDowntimes(downtimes),
    ...mergeSentences(warnings).map((warning) => `Warning: ${warning}`),
  ]);
}

/** `inactive`: those of the orphans whose profiles are not active. */
export function describeOrphans(
  orphans: readonly string[] = [],
  inactive: readonly string[] = [],
  option = '--prune',
): string[] {
  const describe = (names: readonly string[], place: string): string[] => {
    if (names.length === 0) return [];
    return names.length === 1
      ? [`${names.join()} is ${place}, and stays. ${option} removes it`]
      : [`${names.join(', ')} are ${place}, and stay. ${option} removes them`];
  };
  const removed = orphans.filter((name) => !inactive.includes(name));
  return [...describe(removed, 'not in the file'), ...describe(inactive, 'in no active profile')];
}

/** Escapes line breaks, since the key of a label could otherwise pose as a further operation. */
const joinLines = (lines: readonly string[]): string =>
  lines.map((line) => `${line.replaceAll('\n', '\\x0a')}\n`).join('');

type PlanEntry = Pick<PlanStep, 'action' | 'kind' | 'name' | 'differences' | 'why' | 'files'>;

/**
 * Whether the difference is in the top-level `x-backup`, the stack's backup policy. Every service's spec has a copy of
 * that setting, but a plan shows its changes only once, for the whole stack.
 */
const isStackLevelKey = ({ key }: SettingDifference): boolean => /^x-backup\b(?!\.excluded)/.test(key);

function withoutStackKeys(entry: PlanEntry): PlanEntry {
  const differences = entry.differences.filter((difference) => !isStackLevelKey(difference));
  const isOnlyChange = differences.length === 0 && entry.differences.length > 0;
  return { ...entry, differences, ...(isOnlyChange && { why: entry.why || 'x-backup' }) };
}

function formatStackLevelChanges(entries: readonly PlanEntry[], { verbose }: PlanRenderOptions): string[] {
  const shown = entries.filter(({ action }) => action === 'update' || (verbose && action === 'create'));
  const lines = shown.flatMap((entry) =>
    formatSettings({ ...entry, differences: entry.differences.filter(isStackLevelKey) }, { verbose }),
  );
  return lines.length > 0 ? ['For the whole stack:', ...[...new Set(lines)].map((line) => `    ${line}`)] : [];
}

function formatEntry(entry: PlanEntry, options: PlanRenderOptions, effects: readonly string[] = []): string[] {
  const { action, kind, name, why, files = [] } = entry;
  const lines = [...formatSettings(entry, options), ...files, ...effects];
  return [`${ACTION_SIGNS[action]} ${kind} ${name}${why ? ` (${why})` : ''}`, ...lines.map((line) => `    ${line}`)];
}

function formatSettings(
  { action, kind, differences: allDifferences }: PlanEntry,
  { verbose, showPasswords }: PlanRenderOptions,
): string[] {
  const differences = showPasswords ? allDifferences : maskDifferences(allDifferences);
  if (action !== 'create') return withoutImpliedVersions(differences).map(describeDifference);
  return kind === 'service' && !verbose ? [summarizeNewService(differences)] : differences.map(formatSetting);
}

/** A service's first version of a stored variable says nothing more than the placeholder in another of its lines. */
const withoutImpliedVersions = (differences: readonly SettingDifference[]): SettingDifference[] =>
  differences.filter(({ key, old }) => {
    const name = old === null ? /^stored\.(\w+)$/.exec(key)?.[1] : undefined;
    return name === undefined || !differences.some((other) => other.new?.includes(formatPlaceholder(name)));
  });

const formatSetting = ({ key, new: value }: SettingDifference): string => `${key}: ${value}`;

const MAIN_KEYS = ['image', 'deploy.mode', 'deploy.replicas', 'ports'];

/**
 * Returns the main settings of a new service, including its HTTP routes (`x-route`), and the names of its other
 * sections.
 */
function summarizeNewService(allDifferences: readonly SettingDifference[]): string {
  const main = allDifferences.filter(({ key }) => MAIN_KEYS.includes(key) || key.startsWith('deploy.x-route'));
  const sections = allDifferences.flatMap((difference) =>
    main.includes(difference) ? [] : (/^(?:deploy\.)?([^.[]+)/.exec(difference.key)?.[1] ?? []),
  );
  const others = sections.length > 0 ? [`also ${[...new Set(sections)].join(', ')}`] : [];
  return [...main.map(formatSetting), ...others].join('; ');
}

/** The output of a pipeline ends up in its log. */
const maskChanges = (changes: readonly FieldChange[], { showPasswords }: PlanRenderOptions): readonly FieldChange[] =>
  showPasswords
    ? changes
    : changes.map(({ field, old, new: next }) => ({
        field,
        old: maskJsonValue(field, old),
        new: maskJsonValue(field, next),
      }));

/** Returns the plan in its JSON form, for scripts. */
export function toPlanJson(
  { stack, restores, operations, orphans, setVariables }: DeployPlan,
  impact: PlanImpact,
  options: PlanRenderOptions = {},
): object {
  const { services, warnings, downtimes = [], appUpgrade } = impact;
  return {
    stack,
    ...(restores !== undefined && { restores }),
    operations: operations.map((operation) => {
      const { action, kind, name, id, changes } = toPlanStep(operation);
      return {
        action,
        kind,
        name,
        id,
        changes: maskChanges(changes, options),
        ...getKindSpecificFields(operation, services),
      };
    }),
    ...(orphans && { orphans }),
    ...(setVariables && { set: setVariables }),
    ...(appUpgrade?.services.length && {
      app_upgrade: { services: appUpgrade.services, backup_target: appUpgrade.backup?.target ?? null },
    }),
    ...encodeDowntimes(downtimes),
    warnings,
  };
}

/** `kept`: the fields in which an existing network differs from the file, and keeps its old values. */
function getKindSpecificFields(operation: PlanOperation, services: PlanImpact['services']): object {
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

export function renderDiff({ stack, from, to, services }: StackDiff, options: PlanRenderOptions = {}): string {
  const title = `Stack ${stack}, from revision ${from} to ${to === null ? 'now' : `revision ${to}`}`;
  if (services.length === 0) return joinLines([`${title}: no differences`]);
  return joinLines([`${title}:`, ...services.flatMap((service) => formatEntry(service, options))]);
}

export const toDiffJson = ({ services, ...rest }: StackDiff, options: PlanRenderOptions = {}): object => ({
  ...rest,
  services: services.map(({ action, name, changes }) => ({ action, name, changes: maskChanges(changes, options) })),
});

/** Returns a line of progress in Docker's wording, or undefined if there is nothing to report. */
export function formatStepProgress({
  action,
  kind,
  name,
  id,
  differences,
  why = '',
  isRetry,
}: PlanStep): string | undefined {
  const displayName = kind === 'service' && id !== null ? `${name} (id: ${id})` : name;
  switch (action) {
    case 'create':
      return `Creating ${kind} ${name}`;
    case 'update':
      if (isRetry) return `Retrying ${kind} ${displayName}: ${why}`;
      return `Updating ${kind} ${displayName}: ${differences.map(({ key }) => key).join(', ') || why}`;
    case 'unchanged':
      return kind === 'service' ? `Unchanged ${kind} ${displayName}` : undefined;
    case 'remove':
      return `Removing ${kind} ${displayName}`;
  }
}
