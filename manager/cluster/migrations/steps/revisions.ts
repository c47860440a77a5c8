import { REVISION_CONSENTS_LEVEL } from '../../../../model/features/levels.js';
import { planRewrites, type Migration } from '../migration.js';

/** One flag has stood for all services of a revision. Which of them the user meant is not known any more. */
export const REVISION_CONSENTS: Migration = {
  name: 'consents of revisions',
  level: REVISION_CONSENTS_LEVEL,
  plan: planRewrites({
    stack_revision: (revision) =>
      revision.accept_older_data ? { ...revision, accept_older_data: false, consents: ['OLDER_DATA'] } : revision,
  }),
};
