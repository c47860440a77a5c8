/** Asks before a database's port is published at a public address, where a host's firewall does not block it. */
import { PROGRAMS } from '../../../lib/programs.js';
import { formatShortList } from '../../../lib/short-list.js';
import { recognizeContainerServer } from '../../../model/directories/servers.js';
import { isPrivateAddress, listPublicAddresses } from '../../../model/dns/addresses.js';
import { getPublishedPorts } from '../../../model/network/needs.js';
import { getNodeName } from '../../../model/node/name.js';
import { createQuestion } from '../../../model/questions/question.js';
import type { Node, PortConfig, ServiceSpec } from '../../../proto/types.js';
import type { QuestionRule } from './context.js';

/** Only IPv4 counts, since the mesh uses IPv6 only on request. 169.254.0.0/16 is link-local. */
const isPublicAddress = (address: string): boolean =>
  !address.includes(':') && !address.startsWith('169.254.') && address !== '' && !isPrivateAddress(address);

const hasPublicAddress = (node: Node): boolean =>
  [...listPublicAddresses(node), ...(node.description?.encryption?.addresses ?? [])].some(isPublicAddress);

function listOpenPorts(spec: ServiceSpec | null): (PortConfig & { program: string })[] {
  if (!spec) return [];
  const server = recognizeContainerServer(spec.task_template.container_spec)?.kind;
  return getPublishedPorts(spec).flatMap((port) => {
    const { protocol, target_port, host_ip } = port;
    const program = server?.sharedPorts?.includes(target_port)
      ? server
      : PROGRAMS.find(({ ports }) => ports?.includes(target_port));
    const isOpen = protocol === 'tcp' && (host_ip === '' || isPublicAddress(host_ip));
    return program && isOpen ? { ...port, program: program.name } : [];
  });
}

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
      `${spec.name}: the port of ${opened.program} would be open at the public address of ${formatShortList(nodes)}, where neither ufw nor firewalld blocks it. Other services need no published port. For the nodes alone, publish "127.0.0.1:${published || port}:${port}". From your machine, use "swarm port-forward"`,
    );
  });
