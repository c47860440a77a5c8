/** Asks before a service publishes a port on which a program of a node listens. That program would get no connections. */
import { formatListenerPort, groupListenerHosts, listIngressPorts } from '../../../model/network/listeners.js';
import { getPublishedPorts } from '../../../model/network/needs.js';
import { createQuestion } from '../../../model/questions/question.js';
import type { QuestionRule } from './context.js';

export const findPortTakeovers: QuestionRule = async ({ services, removed }, { view, cluster, call }) => {
  // A task listens on the ports that it publishes in host mode, and the change itself may free those.
  const replaced = [
    ...services.map(({ before }) => before),
    ...removed.map((name) => view.services.byName(name)?.spec),
  ];
  const ownPorts = new Set(replaced.flatMap((spec) => (spec ? getPublishedPorts(spec).map(formatListenerPort) : [])));
  const published = services.map(({ spec }) => ({
    name: spec.name,
    ports: new Set(listIngressPorts(spec)).difference(ownPorts),
  }));
  const ports = published.flatMap((service) => [...service.ports]);
  if (ports.length === 0) return [];
  const { listeners } = await cluster.findListeners({ ports }, call);
  return published.flatMap(({ name, ports: own }) =>
    [...groupListenerHosts(listeners.filter(({ port }) => own.has(port)))].map(([description, hosts]) =>
      createQuestion(
        'PORT_TAKEOVER',
        [name],
        `${description} on ${hosts.join(', ')}: new connections would go to service ${name} instead`,
      ),
    ),
  );
};
