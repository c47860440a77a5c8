/** Makes a consent expire with the change that it allows, although nobody stores that it was used. Pure. */
import { narrowConsent, splitConsent } from '../../../model/questions/consent.js';
import type { Question } from '../../../model/questions/question.js';
import type { StoreView } from '../../store/types.js';

/**
 * Ties the question's consents to the present revision of the service that they name, or else to that of `stack`. A
 * refusal stores no revision, and the accepted change does. So the same finding in a later change needs a new consent.
 */
export function bindToRevision(view: StoreView, stack: string, question: Question): Question {
  const consents = question.consents.map((consent) => {
    const service = view.services.byName(splitConsent(consent).object);
    const last = (service ? view.serviceRevisions.byService(service.id) : view.stackRevisions.byStack(stack)).at(-1);
    return narrowConsent(consent, [last?.id, last?.created_at]);
  });
  return { ...question, consents };
}
