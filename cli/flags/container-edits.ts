/**
 * Flags that edit the lists of a container, such as its environment variables and mounts. Each entry of
 * `containerEdits` defines `--NAME` for `service create`, and `--NAME-add` and `--NAME-rm` for `service update`.
 * `draft` is the service specification that is being edited. An entry's `remove` returns the values that matched
 * nothing.
 */
import { swarmError } from '../../lib/errors.js';
import type { DnsConfig } from '../../proto/types.js';
import { makeConfigReference, makeSecretReference } from '../../proto/blank.js';
import { getContainerSpec, ensureDnsConfig, type ServiceDraft } from './draft.js';
import { isSame, upsertBy, removeMatching, removeKeys, union, type ListEdit } from './edit.js';
import { parseHost, removeHosts } from './hosts.js';
import { parseMount } from './mount.js';
import { parseNameserver, parseSearchDomain } from './list-values.js';
import { addEnv, parsePairs, splitPair } from './pairs.js';
import { parseFileReference, type FileReference } from './reference.js';
import { parseUlimit } from './ulimit.js';

/** Throws Docker's error if one command puts two files at the same target path. */
function parseReferences(kind: 'secret' | 'config', flag: string, values: readonly string[]): FileReference[] {
  const references = values.map((value) => parseFileReference(flag, value));
  const targets = new Set<string>();
  for (const { source, file } of references) {
    if (targets.has(file.name)) {
      throw swarmError('USAGE', { why: `duplicate ${kind} target for ${source} not allowed` });
    }
    targets.add(file.name);
  }
  return references;
}

/** Throws for a sysctl without a value: the kernel would silently keep its own value. */
function parseSysctls(flag: string, values: readonly string[]): Record<string, string> {
  const value = values.find((text) => !text.includes('='));
  if (value !== undefined) throw swarmError('INVALID_FIELD', { field: flag, value, expected: 'must be key=value' });
  return parsePairs(flag, values);
}

const defineDnsEdit = (
  field: keyof DnsConfig,
  texts: Pick<ListEdit, 'name' | 'help' | 'addHelp' | 'rmHelp'>,
  parse: (flag: string, value: string) => string,
): ListEdit => ({
  ...texts,
  valueName: 'list',
  rmValueName: 'list',
  add: (draft, values, flag) => {
    const added = values.map((value) => parse(flag, value));
    ensureDnsConfig(draft)[field] = union(ensureDnsConfig(draft)[field], added);
  },
  remove: (draft, values) => removeMatching(getContainerSpec(draft).dns_config?.[field] ?? [], values, isSame),
});

export const containerEdits: readonly ListEdit[] = [
  {
    name: 'config',
    valueName: 'config',
    help: 'Specify configurations to expose to the service',
    addHelp: 'Add or update a config file on a service',
    rmValueName: 'list',
    rmHelp: 'Remove a configuration file',
    add: (draft, values, flag) => {
      const added = parseReferences('config', flag, values).map(({ source, file }) =>
        makeConfigReference({ config_name: source, file }),
      );
      getContainerSpec(draft).configs = upsertBy(
        getContainerSpec(draft).configs,
        added,
        ({ file }) => file?.name ?? '',
      );
    },
    remove: (draft, names) =>
      removeMatching(getContainerSpec(draft).configs, names, (name, { config_name }) => name === config_name),
  },
  {
    name: 'container-label',
    valueName: 'list',
    help: 'Container labels',
    addHelp: 'Add or update a container label',
    rmValueName: 'list',
    rmHelp: 'Remove a container label by its key',
    add: (draft, values, flag) => Object.assign(getContainerSpec(draft).labels, parsePairs(flag, values)),
    remove: (draft, keys) => removeKeys(getContainerSpec(draft).labels, keys),
  },
  defineDnsEdit(
    'nameservers',
    {
      name: 'dns',
      help: 'Set custom DNS servers',
      addHelp: 'Add or update a custom DNS server',
      rmHelp: 'Remove a custom DNS server',
    },
    parseNameserver,
  ),
  defineDnsEdit(
    'options',
    {
      name: 'dns-option',
      help: 'Set DNS options',
      addHelp: 'Add or update a DNS option',
      rmHelp: 'Remove a DNS option',
    },
    (_, value) => value,
  ),
  defineDnsEdit(
    'search',
    {
      name: 'dns-search',
      help: 'Set custom DNS search domains',
      addHelp: 'Add or update a custom DNS search domain',
      rmHelp: 'Remove a DNS search domain',
    },
    parseSearchDomain,
  ),
  {
    name: 'env',
    short: 'e',
    valueName: 'list',
    help: 'Set environment variables',
    addHelp: 'Add or update an environment variable',
    rmValueName: 'list',
    rmHelp: 'Remove an environment variable',
    add: (draft, values, flag) =>
      (getContainerSpec(draft).env = addEnv(flag, getContainerSpec(draft).env, values, draft.env)),
    remove: (draft, names) =>
      removeMatching(getContainerSpec(draft).env, names, (name, entry) => name === stripValue(entry)),
  },
  {
    name: 'group',
    valueName: 'list',
    help: 'Set one or more supplementary user groups for the container',
    addHelp: 'Add an additional supplementary user group to the container',
    rmValueName: 'list',
    rmHelp: 'Remove a previously added supplementary user group from the container',
    add: (draft, values) => (getContainerSpec(draft).groups = union(getContainerSpec(draft).groups, values)),
    remove: (draft, values) => removeMatching(getContainerSpec(draft).groups, values, isSame),
  },
  {
    name: 'host',
    valueName: 'list',
    help: 'Set one or more custom host-to-IP mappings (host:ip)',
    addHelp: 'Add a custom host-to-IP mapping ("host:ip")',
    rmValueName: 'list',
    rmHelp: 'Remove a custom host-to-IP mapping ("host:ip")',
    add: (draft, values, flag) => {
      const added = values.map((value) => parseHost(flag, value));
      getContainerSpec(draft).hosts = union(getContainerSpec(draft).hosts, added);
    },
    remove: (draft, values) => {
      const { lines, missed } = removeHosts(getContainerSpec(draft).hosts, values);
      getContainerSpec(draft).hosts = lines;
      return missed;
    },
  },
  {
    name: 'mount',
    valueName: 'mount',
    help: 'Attach a filesystem mount to the service',
    addHelp: 'Add or update a mount on a service',
    rmValueName: 'list',
    rmHelp: 'Remove a mount by its target path',
    add: (draft, values, flag) => {
      const added = values.map((value) => parseMount(flag, value, draft.cwd));
      getContainerSpec(draft).mounts = upsertBy(getContainerSpec(draft).mounts, added, ({ target }) => target);
    },
    remove: (draft, targets) =>
      removeMatching(getContainerSpec(draft).mounts, targets, (target, mount) => target === mount.target),
  },
  {
    name: 'secret',
    valueName: 'secret',
    help: 'Specify secrets to expose to the service',
    addHelp: 'Add or update a secret on a service',
    rmValueName: 'list',
    rmHelp: 'Remove a secret',
    add: (draft, values, flag) => {
      const added = parseReferences('secret', flag, values).map(({ source, file }) =>
        makeSecretReference({ secret_name: source, file }),
      );
      getContainerSpec(draft).secrets = upsertBy(
        getContainerSpec(draft).secrets,
        added,
        ({ file }) => file?.name ?? '',
      );
    },
    remove: (draft, names) =>
      removeMatching(getContainerSpec(draft).secrets, names, (name, { secret_name }) => name === secret_name),
  },
  {
    name: 'sysctl',
    valueName: 'list',
    help: 'Sysctl options',
    addHelp: 'Add or update a Sysctl option',
    rmValueName: 'list',
    rmHelp: 'Remove a Sysctl option',
    add: (draft, values, flag) => Object.assign(getContainerSpec(draft).sysctls, parseSysctls(flag, values)),
    remove: (draft, keys) => removeKeys(getContainerSpec(draft).sysctls, keys.map(stripValue)),
  },
  {
    name: 'ulimit',
    valueName: 'ulimit',
    help: 'Ulimit options (default [])',
    addHelp: 'Add or update a ulimit option (default [])',
    rmValueName: 'list',
    rmHelp: 'Remove a ulimit option',
    add: (draft, values, flag) => {
      const added = values.map((value) => parseUlimit(flag, value));
      setUlimits(
        draft,
        upsertBy(getContainerSpec(draft).ulimits, added, ({ name }) => name),
      );
    },
    remove: (draft, values) =>
      removeMatching(getContainerSpec(draft).ulimits, values, (value, { name }) => stripValue(value) === name),
  },
];

/** The -rm flags take "name" and, as in Docker, "name=value". */
const stripValue = (text: string): string => splitPair(text)[0];

/** Sorts limits by name, so that equal limits give equal specifications. */
function setUlimits(
  draft: ServiceDraft,
  ulimits: ServiceDraft['spec']['task_template']['container_spec']['ulimits'],
): void {
  const byName = new Map(ulimits.map((ulimit) => [ulimit.name, ulimit]));
  getContainerSpec(draft).ulimits = [...byName.values()].sort((a, b) => (a.name < b.name ? -1 : 1));
}
