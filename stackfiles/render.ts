import { Document, isCollection, isMap, isPair, isScalar, Scalar } from 'yaml';
import { fitsShortForm } from './schema/depends-on.js';
import { parsePlainScalar } from './yaml/plain-scalar.js';
import type { Project } from './project.js';
import type { ServiceConfig } from './schema/service.js';
import { formatDuration } from '../lib/units.js';
import { escapeInvisible } from './visible.js';

/**
 * Prints the stack as one YAML document in normal form, for `stack config`. The content is that of `docker stack
 * config`, and it can be read back as the same stack: Docker prints `$`, which would start a variable, and this
 * function prints `$$`. `Project` is the parsed stack files. Its `source.isTemplate` means that interpolation was
 * skipped, so `$` is left as it is.
 */
export function renderConfig(
  { name, version, services, networks, volumes, secrets, configs, backup, extensions, source }: Project,
  format = 'yaml',
): string {
  const content = {
    ...(name !== undefined && { name }),
    version,
    services: Object.fromEntries(Object.entries(services).map(([key, service]) => [key, renderService(service)])),
    ...(Object.keys(networks).length > 0 && { networks }),
    ...(Object.keys(volumes).length > 0 && { volumes: renderVolumes(volumes) }),
    ...(Object.keys(secrets).length > 0 && { secrets }),
    ...(Object.keys(configs).length > 0 && { configs }),
    ...(backup && { 'x-backup': formatUnits(backup, 'x-backup') }),
    ...extensions,
  };
  // Quotes "yes" and "0123", so that YAML 1.1 readers get the same values. Aliases would make the output harder to
  // read.
  const document = new Document(content, { compat: 'yaml-1.1', version: '1.2', aliasDuplicateObjects: false });
  // A top-level `x-backup` is normally the stack's backup policy. If it is only a YAML template, it needs an anchor, or
  // it would be read back as that policy. `to` is the policy's key for where backups are stored.
  const template = backup ? undefined : document.get('x-backup');
  if (isMap(template) && template.has('to')) template.anchor = 'backup';
  visitScalars(document.contents, (node, isKey) => {
    if (typeof node.value !== 'string') return;
    if (!isKey && !source.isTemplate) node.value = node.value.replaceAll('$', '$$$$');
    if (isScalar<string>(node) && needsQuotes(node.value)) node.type = Scalar.QUOTE_DOUBLE;
  });
  if (format === 'json') return `${JSON.stringify(document)}\n`;
  return document.toString({ lineWidth: 0, doubleQuotedMinMultiLineLength: Number.MAX_SAFE_INTEGER });
}

/**
 * Visits all scalars. The library's own `visit` also records the path to each node, which takes longer than everything
 * else here.
 */
function visitScalars(node: unknown, visit: (node: Scalar, isKey: boolean) => void, isKey = false): void {
  if (isScalar(node)) visit(node, isKey);
  else if (isPair(node)) {
    visitScalars(node.key, visit, true);
    visitScalars(node.value, visit);
  } else if (isCollection(node)) for (const item of node.items) visitScalars(item, visit);
}

/**
 * Whether the library would print the text without quotes, or as a block, in a way that reads back as another value.
 */
function needsQuotes(text: string): boolean {
  return typeof parsePlainScalar(text) !== 'string' || escapeInvisible(text) !== text || /^\s|[ \t](\n|$)/.test(text);
}

/**
 * Keeps the short form of dependencies if possible. Leaves out profiles, so that the output deploys without
 * `--profile`. If interpolation was skipped, a service keeps profiles whose names contain variables.
 */
function renderService({ profiles = [], ...service }: ServiceConfig): unknown {
  const { depends_on } = service;
  const useShortForm = depends_on && fitsShortForm(depends_on);
  const hasVariableProfile = [profiles].flat().some((name) => name.includes('$'));
  return formatUnits(
    {
      ...service,
      ...(hasVariableProfile && { profiles }),
      ...(useShortForm && { depends_on: Object.keys(depends_on) }),
    },
    '',
  );
}

const renderVolumes = (volumes: Project['volumes']): unknown =>
  Object.fromEntries(Object.entries(volumes).map(([key, volume]) => [key, formatUnits(volume, 'volume')]));

const DURATION_PATHS = new Set(
  [
    'stop_grace_period',
    ...['after', 'max_age'].map((key) => `volume.x-on-loss.${key}`),
    ...['max_pause', 'max_freeze', 'timeout'].flatMap((key) => [`x-backup.${key}`, `volume.x-backup.${key}`]),
    ...['timeout', 'interval', 'start_period', 'start_interval'].map((key) => `healthcheck.${key}`),
    ...['timeout', 'interval', 'start_period'].map((key) => `x-ready.${key}`),
  ].concat(
    ['update_config', 'rollback_config'].flatMap((key) => [`deploy.${key}.delay`, `deploy.${key}.monitor`]),
    ['deploy.restart_policy.delay', 'deploy.restart_policy.window', 'deploy.x-alerts.after'],
  ),
);
const SIZE_PATHS = new Set([
  'deploy.resources.limits.memory',
  'deploy.resources.reservations.memory',
  'mem_limit',
  'mem_reservation',
]);

/** Converts durations and sizes to text, as Docker writes them. */
function formatUnits(value: unknown, path: string): unknown {
  if (typeof value === 'number') {
    return DURATION_PATHS.has(path) ? formatDuration(value) : SIZE_PATHS.has(path) ? String(value) : value;
  }
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return value;
  const pairs = Object.entries(value);
  // An optimization: most mappings contain only strings, and some have thousands.
  if (pairs.every(([, child]) => typeof child === 'string')) return value;
  return Object.fromEntries(
    pairs.map(([key, child]) => [key, formatUnits(child, path === '' ? key : `${path}.${key}`)]),
  );
}
