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
