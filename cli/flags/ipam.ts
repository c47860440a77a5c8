/**
 * Converts Docker's lists of subnets, ranges and gateways into one configuration for each subnet. The messages are
 * those of docker/cli, createIPAMConfig.
 */
import { BlockList, isIP } from 'node:net';
import { swarmError } from '../../lib/errors.js';
import type { IpamConfig } from '../../proto/types.js';

interface IpamFlagValues {
  subnets: readonly string[];
  ranges: readonly string[];
  gateways: readonly string[];
}

/**
 * Returns the configurations in the order of the subnets. The managers decide whether each is suitable for a network.
 */
export function buildIpamConfigs({ subnets, ranges, gateways }: IpamFlagValues): IpamConfig[] {
  // With subnets, the checks below give more specific errors: a range or gateway that is in no subnet, or a second one
  // for the same subnet.
  if (subnets.length === 0 && ranges.length + gateways.length > 0) {
    throw usageError('every ip-range or gateway must have a corresponding subnet');
  }
  const configs = subnets.map((subnet) => ({ subnet: parseSubnet('--subnet', subnet), ip_range: '', gateway: '' }));
  for (const [index, { subnet }] of configs.entries()) {
    if (configs.slice(0, index).some((other) => contains(other.subnet, subnet) || contains(subnet, other.subnet))) {
      throw usageError('multiple overlapping subnet configuration is not supported');
    }
  }
  for (const range of ranges) {
    const match = configs.find(({ subnet }) => contains(subnet, parseSubnet('--ip-range', range)));
    if (!match) throw usageError(`no matching subnet for range ${range}`);
    if (match.ip_range !== '') {
      const both = `(${range}, ${match.ip_range})`;
      throw usageError(`cannot configure multiple ranges ${both} on the same subnet (${match.subnet})`);
    }
    match.ip_range = range;
  }
  for (const gateway of gateways) {
    if (isIP(gateway) === 0) {
      throw swarmError('INVALID_FIELD', { field: '--gateway', value: gateway, expected: 'an IP address' });
    }
    const match = configs.find(({ subnet }) => contains(subnet, gateway));
    if (!match) throw usageError(`no matching subnet for gateway ${gateway}`);
    if (match.gateway !== '') {
      const both = `(${gateway}, ${match.gateway})`;
      throw usageError(`cannot configure multiple gateways ${both} for the same subnet (${match.subnet})`);
    }
    match.gateway = gateway;
  }
  return configs;
}

/** Validates a subnet in CIDR notation, such as "10.0.0.0/24", and returns it unchanged. Throws INVALID_FIELD. */
export function parseSubnet(flag: string, text: string): string {
  const [, address = '', length = ''] = /^([^/]*)\/(\d{1,3})$/.exec(text) ?? [];
  const family = isIP(address);
  if (family > 0 && Number(length) <= (family === 4 ? 32 : 128)) return text;
  throw swarmError('INVALID_FIELD', {
    field: flag,
    value: text,
    expected: 'an address with the length of its network, such as 10.0.1.0/24',
  });
}

function contains(subnet: string, other: string): boolean {
  const [network = '', length] = subnet.split('/');
  const [address = ''] = other.split('/');
  if (isIP(network) !== isIP(address)) return false;
  const family = isIP(network) === 4 ? 'ipv4' : 'ipv6';
  const list = new BlockList();
  list.addSubnet(network, Number(length), family);
  return list.check(address, family);
}

const usageError = (why: string) => swarmError('USAGE', { why });
