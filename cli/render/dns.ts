/**
 * Renders the DNS zones that the swarm manages, and their names. A name is "kept" if the swarm keeps its records
 * pointing at the nodes that serve routes.
 */
import { parseTime, type Millis } from '../../lib/clock.js';
import { formatWait } from '../../lib/format.js';
import { groupBy } from '../../lib/group-by.js';
import { humanDuration } from '../../lib/human.js';
import { someOf } from '../../lib/some-of.js';
import type { AnswerOf } from '../../model/cluster-api.js';
import { ADDRESS_LABEL, holdEnd, isPrivateAddress, publishedIn } from '../../model/dns/addresses.js';
import { nameAdvice } from '../../model/dns/advice.js';
import { isPrivateHost } from '../../model/route/hosts.js';
import type { DnsName } from '../../proto/gen/swarm/v1/DnsName.js';
import type { DnsNodeReport } from '../../proto/gen/swarm/v1/DnsNodeReport.js';
import type { DnsRecord } from '../../proto/gen/swarm/v1/DnsRecord.js';
import type { TakeDnsNameResponse } from '../../proto/gen/swarm/v1/TakeDnsNameResponse.js';
import type { DnsZone } from '../../proto/types.js';
import type { Column } from './list.js';

type Row = DnsName & { zone: DnsZone };

const ADVISED_MAX = 10;

export const nameRows = (zones: readonly DnsZone[]): Row[] =>
  zones.flatMap((zone) => zone.status.names.map((name) => ({ ...name, zone })));

/** While calls to the DNS provider fail, it is unknown which records the provider serves. */
const stateOf = ({ state, zone }: Row): string => (state === 'kept' && zone.status.failure ? 'unknown' : state);

const addressesOf = (row: Row): string =>
  ['kept', 'unused'].includes(stateOf(row)) ? publishedIn(row.zone.status.addresses).join(', ') : '';

export const nameColumns: Column<Row>[] = [
  { key: 'ID', header: 'ID', value: ({ name }) => name, extra: true },
  { key: 'Name', header: 'NAME', value: ({ name }) => name },
  { key: 'State', header: 'STATE', value: stateOf },
  { key: 'Addresses', header: 'ADDRESSES', value: addressesOf },
  { key: 'Detail', header: 'DETAIL', value: ({ detail }) => detail },
  { key: 'Zone', header: 'ZONE', value: ({ zone }) => zone.spec.name, extra: true },
  { key: 'Provider', header: 'PROVIDER', value: ({ zone }) => zone.spec.access.provider, extra: true },
];

/** Returns each zone's settings, and a line for each problem that needs attention. */
export function zoneNotes({ zones, nodes }: AnswerOf<'listDnsZones'>, now: Millis): string[] {
  const advice = nameRows(zones).map(nameAdvice).filter(Boolean);
  const used = zones.filter(({ status }) => status.addresses.length > 0);
  const byObstacle = groupBy(used.length > 0 ? nodes : [], (node) => obstacleOf(node, used, now));
  return [
    ...zones.flatMap((zone) => [settingsOf(zone), ...troublesOf(zone, now)]),
    ...[...byObstacle].flatMap(([why, all]) => (why ? `${someOf(all.map((one) => one.node_name))} ${why}` : [])),
    ...advice.slice(0, ADVISED_MAX),
    ...(advice.length > ADVISED_MAX ? [`… and ${advice.length - ADVISED_MAX} more`] : []),
  ];
}

function settingsOf({ spec: { name, access, keeps, names, ttl, proxied, deploy_names } }: DnsZone): string {
  const kept = [...(keeps === 'routes' ? ['the hosts of routes'] : []), ...names];
  const what = kept.length > 0 ? `keeps ${someOf(kept)} with a TTL of ${ttl}s` : 'keeps no addresses';
  const allowed = deploy_names.length > 0 ? `. The role deploy may take ${someOf(deploy_names)}` : '';
  return `Zone ${name} (${access.provider}${proxied ? ', proxied' : ''}) ${what}${allowed}`;
}

function troublesOf({ spec, status }: DnsZone, now: Millis): string[] {
  const published = publishedIn(status.addresses);
  const isUnreachable = published.length > 0 && published.every(isPrivateAddress) && !isPrivateHost(spec.name);
  const age = (): string => humanDuration(now - parseTime(status.failing_since)).toLowerCase();
  return [
    ...(status.failure ? [`Its provider has failed for ${age()}: ${status.failure}`] : []),
    ...(isUnreachable ? [`Its addresses are private. Behind NAT, give the nodes the label ${ADDRESS_LABEL}`] : []),
  ];
}

function obstacleOf({ addresses, obstacle }: DnsNodeReport, zones: readonly DnsZone[], now: Millis): string {
  const entries = zones.flatMap(({ status }) => status.addresses.filter((one) => addresses.includes(one.address)));
  if (entries.some((one) => one.is_published)) return obstacle && `stays in DNS, although ${obstacle}`;
  const left = Math.max(...entries.map(holdEnd)) - now;
  const why = obstacle || (left > 0 ? `it has failed lately, and returns in ${formatWait(left)}` : '');
  return why && `gets no visitors: ${why}`;
}

const lineOf = (sign: string) => (record: DnsRecord) =>
  `  ${sign} ${record.name} ${record.type} ${record.value} (${record.proxied ? 'proxied' : `TTL ${record.ttl}s`})\n`;

export const takeoverPlan = ({ zone, remove, add, hidden }: TakeDnsNameResponse): string =>
  [
    `In the zone ${zone}:\n`,
    ...remove.map(lineOf('-')),
    ...add.map(lineOf('+')),
    ...(hidden.length > 0 ? ['These stay, but no longer answer for this name:\n', ...hidden.map(lineOf(' '))] : []),
  ].join('');
