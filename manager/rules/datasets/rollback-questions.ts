/** Tries an advised rollback against the rules that would judge the command. Pure. */
import type { ProposedServices } from '../../../model/dataset/comparison.js';
import type { Question } from '../../../model/questions/question.js';
import type { WayBack } from '../../../proto/gen/swarm/v1/WayBack.js';
import type { StoreMoment, StoreView } from '../../store/types.js';
import { findDataRisks } from './changes.js';

/** Returns what the rollback would ask about data. */
export const listRollbackQuestions = (moment: StoreMoment, rollback: WayBack): Question[] =>
  findDataRisks(moment, toProposedServices(moment.view, rollback)).questions;

function toProposedServices(view: StoreView, { stack, service, revision }: WayBack): ProposedServices {
  const isTarget = ({ number }: { number: number }): boolean => number === revision;
  if (stack === '') {
    const history = view.serviceRevisions.byService(view.services.byName(service)?.id ?? '');
    return { specs: history.filter(isTarget).map(({ spec }) => spec), remove_services: [] };
  }
  const specs = view.stackRevisions.byStack(stack).find(isTarget)?.services ?? [];
  const live = Array.from(view.services.byStack(stack), ({ spec }) => spec.name);
  return { specs, remove_services: live.filter((name) => !specs.some((spec) => spec.name === name)) };
}
