/**
 * The schema of networks in a stack file: their definitions at the top level, and how services join them. It is built
 * from "readers" (parsers), such as `text`, `flag` (a boolean) and `record` (a map with known keys). A reader turns a
 * YAML node into a value, or reports a problem and returns undefined. Its `form` describes the accepted syntax, and
 * each `field` has its text for the documentation.
 */
import { createWarning } from '../../model/warnings/warning.js';
import { isEngineNetwork } from '../engine-networks.js';
import { externalOption } from './external.js';
import { either, empty, scalar, keywords } from './form.js';
import {
  defineReader,
  decimal,
  field,
  flag,
  ignored,
  reportInvalid,
  isEmptyScalar,
  list,
  mapOf,
  mapOrPairs,
  record,
  text,
  textOrNumber,
  textList,
  uniqueNames,
  unsupported,
  warnAt,
} from './read.js';
import type { FieldReader, ValueReader } from './read.js';

const ipamPool = record({
  subnet: field(text, 'The addresses of the network, such as 10.20.0.0/24.'),
  gateway: field(text, 'The address of the gateway in the subnet.'),
  ip_range: field(text, 'The part of the subnet from which addresses are given out.'),
  aux_addresses: unsupported('no single address can be set aside; with "ip_range", addresses outside of it stay free'),
});

const alwaysIpv4 = defineReader<true>(flag.form, (node, context) => {
  if (flag(node, context) !== false) return undefined;
  return context.problems.add('UNSUPPORTED', node.at, `${node.path}: every overlay network has IPv4 addresses`);
});

const networkKeys = record({
  name: field(text, 'The name in the cluster. Default: `STACK_KEY`, or the key alone if the network is external.'),
  driver: field(text, '`overlay`, which is the default. `bridge` is treated as `overlay`.'),
  driver_opts: field(mapOf(textOrNumber), 'Options of the driver, such as `com.docker.network.driver.mtu`.'),
  ipam: field(
    record({
      driver: field(text, 'Only `default` exists.'),
      config: field(list(ipamPool), 'The subnets.'),
      options: unsupported('the default IPAM driver has no options'),
    }),
    'The addresses of the network. Default: a subnet from the pools of the cluster.',
  ),
  external: field(externalOption, 'Uses a network that exists already. The stack neither creates nor removes it.'),
  internal: field(flag, 'Gives tasks no way to the outside through this network.'),
  attachable: field(flag, 'Lets containers that are not tasks join the network.'),
  enable_ipv4: field(alwaysIpv4, 'Can only be true: every overlay network has IPv4 addresses.'),
  enable_ipv6: field(flag, 'Gives tasks IPv6 addresses too.'),
  labels: field(mapOrPairs(''), 'Labels of the network.'),
});
type NetworkKeys = NonNullable<ReturnType<typeof networkKeys>>;
export type NetworkConfig = Omit<NetworkKeys, 'external' | 'enable_ipv4'> & { external?: true };

/**
 * Keys that configure a network. They have no effect on an external network, where Docker ignores them without a
 * warning.
 */
const CONFIGURING_KEYS = ['driver', 'driver_opts', 'ipam', 'internal', 'attachable', 'enable_ipv6', 'labels'] as const;

export const network: ValueReader<NetworkConfig> = defineReader(either(networkKeys.form, empty), (node, context) => {
  if (isEmptyScalar(node)) return {};
  const value = networkKeys(node, context);
  if (!value) return undefined;
  const { external: externalInfo, name, ...settings } = value;
  if (!externalInfo?.external) return { ...(name !== undefined && { name }), ...settings };
  if (externalInfo.name !== undefined && name !== undefined) {
    return reportInvalid(node, context, '"external.name" and "name" exclude each other: use "name"');
  }
  for (const key of CONFIGURING_KEYS.filter((key) => settings[key] !== undefined)) {
    const position = (node.kind === 'map' && node.entries.get(key)?.keyAt) || node.at;
    warnAt(
      position,
      context,
      createWarning('external_network_key', `${node.path}.${key} has no effect: the network is external`),
    );
  }
  const key = node.path.slice('networks.'.length);
  return { name: name ?? externalInfo.name ?? key, external: true, ...settings };
});

/**
 * Reads a key that only makes sense for a single container, such as a fixed address, and warns that it has no effect.
 * Docker Swarm also accepts these addresses without using them.
 */
function ignoredWithWarning<T>(reason: string, reader: ValueReader<T>): FieldReader<T> {
  const warningReader = defineReader(reader.form, (node, context) => {
    warnAt(node.at, context, createWarning('ignored_network_key', `${node.path} has no effect in a stack: ${reason}`));
    return reader(node, context);
  });
  return ignored(warningReader, reason);
}
const ADDRESS_IS_ASSIGNED = 'the cluster gives each task its address';

const attachmentKeys = record({
  aliases: field(textList, 'More names of the service in this network.'),
  driver_opts: field(mapOf(textOrNumber), 'Options of the driver for this service.'),
  ipv4_address: ignoredWithWarning(ADDRESS_IS_ASSIGNED, text),
  ipv6_address: ignoredWithWarning(ADDRESS_IS_ASSIGNED, text),
  link_local_ips: ignoredWithWarning(ADDRESS_IS_ASSIGNED, textList),
  mac_address: ignoredWithWarning(ADDRESS_IS_ASSIGNED, text),
  interface_name: unsupported(
    "the engine names a container's interfaces: remove it, and let the program find its interface by the network's subnet",
  ),
  priority: ignoredWithWarning('a task joins all of its networks at once', decimal),
  gw_priority: unsupported(
    'the way to the outside is that of the first network by name: remove it, and name the networks so that this one is the first',
  ),
});
type Attachment = NonNullable<ReturnType<typeof attachmentKeys>>;

const attachment: ValueReader<Attachment | null> = defineReader(either(attachmentKeys.form, empty), (node, context) =>
  isEmptyScalar(node) ? null : attachmentKeys(node, context),
);

const attachments = mapOf(attachment);

/** Reads a service's network attachments, by network key. null means an attachment without settings. */
export const serviceNetworks: ValueReader<Record<string, Attachment | null>> = defineReader(
  either(uniqueNames.form, attachments.form),
  (node, context) => {
    if (node.kind === 'map') return attachments(node, context);
    if (isEmptyScalar(node)) return undefined;
    const names = uniqueNames(node, context);
    return names && Object.fromEntries([...names].sort().map((name) => [name, null]));
  },
);

const SERVICE_MODE = /^service:(.+)$/;

/** For `network_mode: service:NAME`, returns NAME: the service whose network namespace is shared. */
export const getNetworkOwnerKey = ({ network_mode = '' }: { network_mode?: string }): string | undefined =>
  SERVICE_MODE.exec(network_mode)?.[1];

const modeForm = either(keywords('host', 'bridge', 'none'), scalar('`service:NAME`', { pattern: SERVICE_MODE }));

/** Reads the network that tasks use instead of `networks`. Docker ignores this key in a stack. */
export const networkMode: ValueReader<string> = defineReader(modeForm, (node, context) => {
  const value = text(node, context);
  if (value === undefined || value === '' || isEngineNetwork(value) || SERVICE_MODE.test(value)) return value;
  const reason = value.startsWith('container:')
    ? 'a container outside the stack exists on one node only: make it a service, and write "service:NAME"'
    : 'only "host", "bridge", "none" and "service:NAME" are known here: name any other network under "networks"';
  return context.problems.add('UNSUPPORTED', node.at, `${node.path}: "${value}" is unsupported: ${reason}`);
});
