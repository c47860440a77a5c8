/** Migrations of stacks that follow a branch. */
import { ADAPTIVE_POLLS_LEVEL } from '../../../../model/features/levels.js';
import { FORMER_DEFAULT_INTERVAL } from '../../../../model/follow/spec.js';
import { planRewrites, type Migration } from '../migration.js';

/** 0.24.0 has stored its default like a written `--interval 1m`, so that becomes adaptive too. */
export const POLL_INTERVALS: Migration = {
  name: 'the default interval of polls',
  level: ADAPTIVE_POLLS_LEVEL,
  plan: planRewrites({
    stack_follow: (follow) =>
      follow.spec.interval === FORMER_DEFAULT_INTERVAL ? { ...follow, spec: { ...follow.spec, interval: 0 } } : follow,
  }),
};
