import * as v from 'valibot';
import type { ServiceCalls } from '../../protocol/services.js';
import type { Pace } from '../repeat.js';
import { live, name, type Rows } from '../row.js';
import { serviceDetails } from './details.js';
import { progressOf } from './progress.js';
import { revisionsOf } from './revisions.js';
import { serviceTasks } from './tasks.js';

const request = v.object({ service: name });

/**
 * A slower rate for data that changes only by a command. In a busy cluster, the cached state (the mirror) changes
 * constantly.
 */
const CALM: Pace = { least: 1_000, most: 3_000 };

export const serviceRows: Rows<ServiceCalls> = {
  'service.details': live('view', request, ({ service }, { mirror: { state }, user }) =>
    serviceDetails(state.serviceNamed(service), state, user.role),
  ),
  'service.tasks': live('view', request, (asked, { mirror: { state }, clock }) => {
    const service = state.serviceNamed(asked.service);
    const now = clock.now();
    return { ...serviceTasks(service, state, now), progress: progressOf(service, state, now) };
  }),
  'service.revisions': live(
    'view',
    request,
    async ({ service }, { mirror, cluster, call, user, clock }) => {
      const { revisions } = await cluster.listServiceRevisions({ ref: mirror.state.serviceNamed(service).id }, call);
      return revisionsOf(revisions, mirror.state, user.role, clock.now());
    },
    CALM,
  ),
};
