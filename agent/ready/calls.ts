/** Tells the managers whether a running task listens, so that a rehearsal knows what to expect of its copy. */
import type { NodeTaskCalls } from '../../model/task/calls.js';
import type { Engine } from '../engine/engine.js';
import type { NodeCallHandlers } from '../server/calls.js';
import { isLoopback } from './listening.js';
import { listListeners } from './sockets.js';

export const createListenerHandlers = (
  engine: Pick<Engine, 'inspectContainer'>,
  isTaskContainer: (containerId: string) => boolean,
): NodeCallHandlers<keyof NodeTaskCalls> => ({
  'task-listens': async ({ containerId }) => {
    const pid = isTaskContainer(containerId) ? (await engine.inspectContainer(containerId)).pid : 0;
    return { isSilent: pid > 0 && (await listListeners(pid)).every(({ host }) => isLoopback(host)) };
  },
});
