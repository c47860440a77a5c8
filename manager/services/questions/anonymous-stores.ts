/** Asks before replicas are added to a service whose only replica has a store in an anonymous volume. */
import { createQuestion } from '../../../model/questions/question.js';
import { isAnonymousStore } from '../../../model/volume/anonymous-content.js';
import { formatCacheAdvice, isKeptForNextTask } from '../../../model/volume/anonymous.js';
import { mayRunSeveralReplicas } from '../../../model/volume/binding.js';
import type { QuestionRule } from './context.js';

export const findSplitAnonymousStores: QuestionRule = ({ services, isRollback }, { view }) =>
  services.flatMap(({ spec, before }) => {
    if (isRollback || !before || mayRunSeveralReplicas(before) || !mayRunSeveralReplicas(spec)) return [];
    const stores = [...view.volumes.byOwner(spec.name)]
      .flatMap(({ anonymous }) => anonymous ?? [])
      .filter((owner) => isAnonymousStore(owner) && isKeptForNextTask(spec, owner));
    // If several slots have one, the service has had several replicas, and each gets its own again.
    const unsplit = [...Map.groupBy(stores, ({ target }) => target)].filter(
      ([, owners]) => new Set(owners.map(({ slot }) => slot)).size === 1,
    );
    return unsplit.map(([target]) =>
      createQuestion(
        'SPLIT_DATA',
        [spec.name],
        `${spec.name}: each further replica gets a separate anonymous volume at ${target}, without the data of the first. ` +
          `For a single copy of the data, keep one replica, or mount a named volume there. ${formatCacheAdvice([target])}`,
      ),
    );
  });
