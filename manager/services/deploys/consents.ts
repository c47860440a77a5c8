/** The consents that a revision keeps for its steps, which check again whether a service gets older data. Pure. */
import { REVISION_CONSENTS_LEVEL } from '../../../model/features/levels.js';
import { createObjectConsent, type ConsentOptions } from '../../../model/questions/consent.js';
import { checkAnswered, type Question } from '../../../model/questions/question.js';
import type { ServiceSpec, StackRevision } from '../../../proto/types.js';
import { askAboutAwaitedData } from '../../rules/datasets/admit.js';
import { acceptsOlderData } from '../../rules/datasets/changes.js';
import { getClusterLevel } from '../../rules/objects/levels.js';
import type { StoreView } from '../../store/types.js';

/**
 * Returns a consent for each service whose finding the user has answered. It has no fingerprint, since the revision
 * itself changes that, and the consent ends with the service's step anyway.
 */
export const listStepConsents = (
  view: StoreView,
  specs: readonly ServiceSpec[],
  asked: readonly Question[],
  consent: ConsentOptions,
): string[] =>
  specs
    .filter((spec) => acceptsOlderData(view, spec, asked, consent))
    .map(({ name }) => createObjectConsent('OLDER_DATA', name));

/** 0.25.0 has stored one flag for all services. */
export const readStepConsents = ({ consents, accept_older_data }: StackRevision): string[] =>
  accept_older_data ? ['OLDER_DATA'] : consents;

/** A leader of 0.25.0 reads only that flag, so each service that waits for data needs a consent. Throws the others. */
export function withReadableConsents(view: StoreView, revision: StackRevision): StackRevision {
  const { consents, steps } = revision;
  if (consents.length === 0 || getClusterLevel(view) >= REVISION_CONSENTS_LEVEL) return revision;
  const services = steps.flatMap(({ service, removes }) => (!removes && view.services.byName(service)) || []);
  checkAnswered(
    services.flatMap((service) => askAboutAwaitedData(view, service)),
    { accept: consents },
  );
  return { ...revision, consents: [], accept_older_data: true };
}
