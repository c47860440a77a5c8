/** Asks before a service publishes a port on which a program of a node listens. Only one of the two gets connections. */
import { formatShortList } from '../../../lib/short-list.js';
import { groupListenerHosts, isSshServer, listIngressPorts } from '../../../model/network/listeners.js';
import { createQuestion, type Question } from '../../../model/questions/question.js';
import type { NodeListener } from '../../../proto/gen/swarm/v1/NodeListener.js';
import type { QuestionRule } from './context.js';

export const findPortTakeovers: QuestionRule = async ({ services }, { cluster, call }) => {
  const published = services.map(({ spec, before }) => ({
    name: spec.name,
    ports: new Set(listIngressPorts(spec)).difference(new Set(before ? listIngressPorts(before) : [])),
  }));
  const ports = published.flatMap((service) => [...service.ports]);
  if (ports.length === 0) return [];
  const { listeners } = await cluster.findListeners({ ports }, call);
  return published.flatMap(({ name, ports: own }) => {
    const { ssh = [], other = [] } = Object.groupBy(
      listeners.filter(({ port }) => own.has(port)),
      (listener) => (isSshServer(listener) ? 'ssh' : 'other'),
    );
    return [
      ...askAboutListeners(name, other, `new connections would go to service ${name} instead`),
      ...askAboutListeners(name, ssh, `it keeps that port, so service ${name} would get no connections there`),
    ];
  });
};

const askAboutListeners = (service: string, listeners: readonly NodeListener[], effect: string): Question[] =>
  [...groupListenerHosts(listeners)].map(([description, hosts]) =>
    createQuestion('PORT_TAKEOVER', [service], `${description} on ${formatShortList(hosts)}: ${effect}`),
  );
