/** Migrations of stacks that follow a branch. */
import { planRewrites, type Migration } from '../migration.js';

/** One minute, in nanoseconds. */
const FORMER_DEFAULT_INTERVAL = 60e9;

/** 0.24.0 has stored its default like a written `--interval 1m`, so that becomes adaptive too. */
export const POLL_INTERVALS: Migration = {
  name: 'the default interval of polls',
  plan: planRewrites({
    stack_follow: (follow) =>
      follow.spec.interval === FORMER_DEFAULT_INTERVAL ? { ...follow, spec: { ...follow.spec, interval: 0 } } : follow,
  }),
};

/** The pause that 0.24.0 has stored for a stop does not name the services whose start ends it. */
export const STOP_PAUSES: Migration = {
  name: 'the services of a pause',
  plan: planRewrites({
    stack_follow: (follow, { services }) => {
      const { id, pause } = follow;
      if (pause?.cause !== 'stop' || pause.stopped_services.length > 0) return follow;
      const stopped_services = [...services.byStack(id)].flatMap((service) => (service.stopped ? service.id : []));
      return { ...follow, pause: { ...pause, stopped_services } };
    },
  }),
};
