/** Networks: their definitions at the top level of a stack file, and how services join them. */
import { isEngineNetwork } from '../engine-networks.js';
import { externalOrOwn } from './external.js';
import { either, empty, scalar, words } from './form.js';
import {
  accepting,
  decimal,
  field,
  flag,
  ignored,
  invalid,
  isEmptyScalar,
  list,
  mapOf,
  mapOrPairs,
  record,
  text,
  textOrNumber,
  texts,
  uniqueNames,
  unsupported,
  warnAt,
} from './read.js';
import type { Field, Reader } from './read.js';

const ipamPool = record({
  subnet: field(text, 'The addresses of the network, such as 10.20.0.0/24.'),
  gateway: field(text, 'The address of the gateway in the subnet.'),
  ip_range: field(text, 'The part of the subnet from which addresses are given out.'),
  aux_addresses: unsupported('no single address can be set aside; with "ip_range", addresses outside of it stay free'),
});

const alwaysIpv4 = accepting<true>(flag.form, (node, context) => {
  if (flag(node, context) !== false) return undefined;
  return context.problems.add('UNSUPPORTED', node.at, `${node.path}: every overlay network has IPv4 addresses`);
});

const networkKeys = record({
  name: field(text, 'The name in the cluster. Default: `STACK_KEY`, or the key alone if the network is external.'),
  driver: field(text, '`overlay`, which is the default. `bridge` is treated as `overlay`, with a warning.'),
  driver_opts: field(mapOf(textOrNumber), 'Options of the driver, such as `com.docker.network.driver.mtu`.'),
  ipam: field(
    record({
      driver: field(text, 'Only `default` exists.'),
      config: field(list(ipamPool), 'The subnets.'),
      options: unsupported('the default IPAM driver has no options'),
    }),
    'The addresses of the network. Default: a subnet from the pools of the cluster.',
  ),
  external: field(externalOrOwn, 'Uses a network that exists already. The stack neither creates nor removes it.'),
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
const ownKeys = ['driver', 'driver_opts', 'ipam', 'internal', 'attachable', 'enable_ipv6', 'labels'] as const;

export const network: Reader<NetworkConfig> = accepting(either(networkKeys.form, empty), (node, context) => {
  if (isEmptyScalar(node)) return {};
  const read = networkKeys(node, context);
  if (!read) return undefined;
  const { external: outside, name, ...own } = read;
  if (!outside?.external) return { ...(name !== undefined && { name }), ...own };
  if (outside.name !== undefined && name !== undefined) {
    return invalid(node, context, '"external.name" and "name" exclude each other: use "name"');
  }
  for (const key of ownKeys.filter((one) => own[one] !== undefined)) {
    const at = (node.kind === 'map' && node.entries.get(key)?.keyAt) || node.at;
    warnAt(at, context, `${node.path}.${key} has no effect: the network is external`);
  }
  const key = node.path.slice('networks.'.length);
  return { name: name ?? outside.name ?? key, external: true, ...own };
});

/**
 * Reads a key that would apply to a single container, and warns that it has no effect. Docker reads the addresses, but
 * does not use them either.
 */
function ineffective<T>(why: string, reader: Reader<T>): Field<T> {
  const warning = accepting(reader.form, (node, context) => {
    warnAt(node.at, context, `${node.path} has no effect in a stack: ${why}`);
    return reader(node, context);
  });
  return ignored(warning, why);
}
const given = 'the cluster gives each task its address';

const attachmentKeys = record({
  aliases: field(texts, 'More names of the service in this network.'),
  driver_opts: field(mapOf(textOrNumber), 'Options of the driver for this service.'),
  ipv4_address: ineffective(given, text),
  ipv6_address: ineffective(given, text),
  link_local_ips: ineffective(given, texts),
  mac_address: ineffective(given, text),
  interface_name: unsupported(
    "the engine names a container's interfaces: remove it, and let the program find its interface by the network's subnet",
  ),
  priority: ineffective('a task joins all of its networks at once', decimal),
  gw_priority: unsupported(
    'the way to the outside is that of the first network by name: remove it, and name the networks so that this one is the first',
  ),
});
type Attachment = NonNullable<ReturnType<typeof attachmentKeys>>;

const attachment: Reader<Attachment | null> = accepting(either(attachmentKeys.form, empty), (node, context) =>
  isEmptyScalar(node) ? null : attachmentKeys(node, context),
);

const attachments = mapOf(attachment);

/** Reads a service's network attachments, by network key. null means an attachment without settings. */
export const serviceNetworks: Reader<Record<string, Attachment | null>> = accepting(
  either(uniqueNames.form, attachments.form),
  (node, context) => {
    if (node.kind === 'map') return attachments(node, context);
    if (isEmptyScalar(node)) return undefined;
    const names = uniqueNames(node, context);
    return names && Object.fromEntries([...names].sort().map((name) => [name, null]));
  },
);

const OF_SERVICE = /^service:(.+)$/;

/** For `network_mode: service:NAME`, returns NAME: the service whose network namespace is shared. */
export const networkOwnerOf = ({ network_mode = '' }: { network_mode?: string }): string | undefined =>
  OF_SERVICE.exec(network_mode)?.[1];

const modeForm = either(words('host', 'bridge', 'none'), scalar('`service:NAME`', { pattern: OF_SERVICE }));

/** Reads the network that tasks use instead of `networks`. Docker ignores this key in a stack. */
export const networkMode: Reader<string> = accepting(modeForm, (node, context) => {
  const value = text(node, context);
  if (value === undefined || value === '' || isEngineNetwork(value) || OF_SERVICE.test(value)) return value;
  const why = value.startsWith('container:')
    ? 'a container outside the stack exists on one node only: make it a service, and write "service:NAME"'
    : 'only "host", "bridge", "none" and "service:NAME" are known here: name any other network under "networks"';
  return context.problems.add('UNSUPPORTED', node.at, `${node.path}: "${value}" is unsupported: ${why}`);
});
