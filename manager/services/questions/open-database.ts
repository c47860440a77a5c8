/** Asks before a database's port is published at a public address, where a host's firewall does not block it. */
import { formatShortList } from '../../../lib/short-list.js';
import { isPrivateAddress, listPublicAddresses } from '../../../model/dns/addresses.js';
import { getPublishedPorts } from '../../../model/network/needs.js';
import { getNodeName } from '../../../model/node/name.js';
import { createQuestion } from '../../../model/questions/question.js';
import type { Node, PortConfig, ServiceSpec } from '../../../proto/types.js';
import type { QuestionRule } from './context.js';

const DATABASES_BY_PORT: ReadonlyMap<number, string> = new Map([
  [1433, 'SQL Server'],
  [2379, 'etcd'],
  [3306, 'MySQL'],
  [5432, 'PostgreSQL'],
  [6379, 'Redis'],
  [9200, 'Elasticsearch'],
  [11211, 'Memcached'],
  [27017, 'MongoDB'],
]);

/** Only IPv4 counts, since the mesh uses IPv6 only on request. 169.254.0.0/16 is link-local. */
const isPublicAddress = (address: string): boolean =>
  !address.includes(':') && !address.startsWith('169.254.') && address !== '' && !isPrivateAddress(address);

const hasPublicAddress = (node: Node): boolean =>
  [...listPublicAddresses(node), ...(node.description?.encryption?.addresses ?? [])].some(isPublicAddress);

const listOpenPorts = (spec: ServiceSpec | null): PortConfig[] =>
  (spec ? getPublishedPorts(spec) : []).filter(
    ({ protocol, target_port, host_ip }) =>
      protocol === 'tcp' && DATABASES_BY_PORT.has(target_port) && (host_ip === '' || isPublicAddress(host_ip)),
  );

export const findOpenDatabases: QuestionRule = ({ services }, { view }) =>
  services.flatMap(({ spec, before }) => {
    const earlier = new Set(listOpenPorts(before).map(({ target_port }) => target_port));
    const opened = listOpenPorts(spec).find(({ target_port }) => !earlier.has(target_port));
    const nodes = opened ? [...view.nodes.values()].filter(hasPublicAddress).map(getNodeName).sort() : [];
    if (!opened || nodes.length === 0) return [];
    const { target_port: port, published_port: published } = opened;
    return createQuestion(
      'OPEN_DATABASE',
      [spec.name],
      `${spec.name}: the port of ${DATABASES_BY_PORT.get(port)} would be open at the public address of ${formatShortList(nodes)}, where neither ufw nor firewalld blocks it. Other services need no published port. For the nodes alone, publish "127.0.0.1:${published || port}:${port}". From your machine, use "swarm port-forward"`,
    );
  });
