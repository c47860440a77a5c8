/** Selects the parts of a stack that its active profiles need (Compose Specification, "profiles"). */
import { hasCode } from '../../lib/errors.js';
import { parseShortForm } from '../../model/route/syntax.js';
import type { MapEntry, MapNode, StackNode } from '../yaml/parse.js';

/**
 * Removes services without an active profile, and the secrets and configs that only these services use. The removed
 * parts may need files and keys that only `docker compose` supports.
 */
export function withProfiles(tree: MapNode, active: ReadonlySet<string>): MapNode {
  const services = [...getEntries(tree, 'services')];
  const inactive = new Set(listInactiveServices(tree, active));
  if (inactive.size === 0) return tree;
  const findUnneeded = (kind: 'secrets' | 'configs'): ReadonlySet<string> => {
    const needed = new Set(
      services.flatMap(([key, { value }]) => (inactive.has(key) ? [] : listSecretOrConfigNames(value, kind))),
    );
    const usedByInactive = services.flatMap(([key, { value }]) =>
      inactive.has(key) ? listSecretOrConfigNames(value, kind) : [],
    );
    return new Set(usedByInactive.filter((name) => !needed.has(name)));
  };
  const entries = new Map(tree.entries);
  for (const [section, names] of [
    ['services', inactive],
    ['secrets', findUnneeded('secrets')],
    ['configs', findUnneeded('configs')],
  ] as const) {
    const entry = entries.get(section);
    if (entry?.value.kind !== 'map') continue;
    const remaining = [...entry.value.entries].filter(([key]) => !names.has(key));
    entries.set(section, { ...entry, value: { ...entry.value, entries: new Map(remaining) } });
  }
  return { ...tree, entries };
}

export const listInactiveServices = (tree: MapNode, active: ReadonlySet<string>): string[] =>
  [...getEntries(tree, 'services')].flatMap(([key, { value }]) => (isActive(value, active) ? [] : key));

function getEntries(node: StackNode, key: string): ReadonlyMap<string, MapEntry> {
  const value = node.kind === 'map' ? node.entries.get(key)?.value : undefined;
  return value?.kind === 'map' ? value.entries : new Map<string, MapEntry>();
}

/**
 * "*" activates every profile, as in docker compose. If variables are not interpolated, a profile name with a variable
 * may match any profile.
 */
function isActive(service: StackNode, active: ReadonlySet<string>): boolean {
  const profiles = getItems(service, 'profiles');
  if (profiles.length === 0 || active.has('*')) return true;
  // Items that are not text are refused later, when they are read.
  return profiles.some((item) => {
    if (item.kind !== 'scalar' || typeof item.value !== 'string') return true;
    return active.has(item.value) || item.value.includes('$');
  });
}

function getItems(service: StackNode, key: string): readonly StackNode[] {
  const value = service.kind === 'map' ? service.entries.get(key)?.value : undefined;
  return value?.kind === 'list' ? value.items : [];
}

/**
 * Returns the names of the secrets or configs that a service uses, in the short or the long syntax, including the
 * secrets of its HTTP routes.
 */
function listSecretOrConfigNames(service: StackNode, kind: 'secrets' | 'configs'): string[] {
  const mounted = getItems(service, kind).flatMap((item) => {
    const source = item.kind === 'map' ? item.entries.get('source')?.value : item;
    return source?.kind === 'scalar' ? [String(source.value)] : [];
  });
  const routes = kind === 'secrets' ? getEntries(service, 'deploy').get('x-route')?.value : undefined;
  return routes ? [...mounted, ...listRouteSecrets(routes)] : mounted;
}

/**
 * Returns the secrets that the key `x-route` names: a TLS `certificate`, and the `users` for password protection. The
 * key's value is an HTTP route in short or long form, or a list of them.
 */
function listRouteSecrets(node: StackNode): string[] {
  if (node.kind === 'list') return node.items.flatMap(listRouteSecrets);
  if (node.kind === 'map') {
    const values = ['certificate', 'users'].map((key) => node.entries.get(key)?.value);
    return values.flatMap((value) => (value?.kind === 'scalar' ? [String(value.value)] : []));
  }
  try {
    const { certificate, users } = parseShortForm(String(node.value));
    return [certificate, users].flatMap((name) => name ?? []);
  } catch (error) {
    if (hasCode(error, 'INVALID_ROUTE')) return []; // reported later, when the route is read
    throw error;
  }
}
