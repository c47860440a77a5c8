/**
 * Handles the calls of a service's view in the web UI. A live query responds again whenever its result changes, and
 * 'view' is the lowest role that may make it.
 */
import * as v from 'valibot';
import type { ServiceCalls } from '../../protocol/services.js';
import type { RefreshInterval } from '../repeat.js';
import { defineLiveQuery, nameSchema, type CallHandlerMap } from '../call-handler.js';
import { buildServiceDetails } from './details.js';
import { computeProgress } from './progress.js';
import { toRevisionSummaries } from './revisions.js';
import { buildServiceTaskDetails } from './tasks.js';

const serviceRequestSchema = v.object({ service: nameSchema });

/**
 * A slower rate for data that changes only by a command. In a busy cluster, the cached state (the mirror) changes
 * constantly.
 */
const SLOW_INTERVAL: RefreshInterval = { minMs: 1_000, maxMs: 3_000 };

export const serviceHandlers: CallHandlerMap<ServiceCalls> = {
  'service.details': defineLiveQuery('view', serviceRequestSchema, ({ service }, { mirror: { state }, user }) =>
    buildServiceDetails(state.requireService(service), state, user.role),
  ),
  'service.tasks': defineLiveQuery('view', serviceRequestSchema, (request, { mirror: { state }, clock }) => {
    const service = state.requireService(request.service);
    const now = clock.now();
    return { ...buildServiceTaskDetails(service, state, now), progress: computeProgress(service, state, now) };
  }),
  'service.revisions': defineLiveQuery(
    'view',
    serviceRequestSchema,
    async ({ service }, { mirror, cluster, call, user, clock }) => {
      const { revisions } = await cluster.listServiceRevisions({ ref: mirror.state.requireService(service).id }, call);
      return toRevisionSummaries(revisions, mirror.state, user.role, clock.now());
    },
    SLOW_INTERVAL,
  ),
};
