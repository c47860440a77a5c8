/** Asks about volumes that would have other data than their file suggests. */
import { hasStackPrefix, listForeignAnonymousVolumes } from '../../../model/access/volume-owners.js';
import { STACK_LABEL } from '../../../model/labels.js';
import { createQuestion } from '../../../model/questions/question.js';
import { listFormerDockerServices } from '../../../model/revision/docker-services.js';
import { listMountedVolumes } from '../../../model/stack/own-volumes.js';
import { writesToVolume } from '../../../model/volume/names.js';
import { buildFirstSlotTask } from '../../../model/volume/policy.js';
import { selectQuestions } from '../../../model/warnings/risk.js';
import { listSplitRisks } from '../../rules/datasets/split.js';
import type { QuestionRule } from './context.js';

/**
 * A stack's own volume may be another stack's by a fixed `name`, as in a file that is also deployed as staging. Or the
 * names meet by chance, as with "shop" + "db_data" and "shop_db" + "data".
 */
export const findForeignVolumes: QuestionRule = ({ services, deploy }, { view, holder }) => {
  // The store refuses such a user, unless an administrator has shared the volume.
  if (holder) return [];
  const stored = deploy ? [...view.services.byStack(deploy.stack)].map(({ spec }) => spec) : [];
  const mounted = [...stored, ...services.flatMap(({ before }) => before ?? [])].flatMap(listMountedVolumes);
  const previous = new Set(mounted.map(([name]) => name));
  const named = services.flatMap(({ spec }) =>
    listMountedVolumes(spec).flatMap(([name, stack]) => {
      if (stack === undefined || previous.has(name)) return [];
      const other = [...view.volumes.byName(name)].find(({ creator }) => creator !== '' && creator !== stack);
      if (!other) return [];
      // A fixed name is also how a stack takes over the data of a removed one, or reads what another writes.
      const isMeant = !hasStackPrefix(name, stack) && !(other.in_use && writesToVolume(buildFirstSlotTask(spec), name));
      const text = `volume ${name} belongs to the stack ${other.creator}, which has created it, so both stacks get the same data. Give it another name, or declare it as external`;
      return isMeant ? [] : createQuestion('FOREIGN_DATA', [name], text);
    }),
  );
  const anonymous = services.flatMap(({ spec }) => {
    const stack = spec.labels[STACK_LABEL];
    if (stack === undefined || view.services.byName(spec.name)) return [];
    return listForeignAnonymousVolumes(view.volumes.byOwner(spec.name), stack).map(({ name, creator }) => {
      const text = `service ${spec.name} gets an anonymous volume of the stack ${creator}, which had a service of that name. Give it another name`;
      return createQuestion('FOREIGN_DATA', [name], text);
    });
  });
  return [...named, ...anonymous];
};

/** A stack that this swarm has had before finds its own volumes. */
export const findUnrestoredBackups: QuestionRule = ({ deploy }, { view }) => {
  const text = deploy?.sources?.findings?.earlier_backups;
  if (!deploy || !text || view.stackRevisions.byStack(deploy.stack).length > 0) return [];
  return [createQuestion('EMPTY_DATA', [deploy.stack], text, ['earlier backups'])];
};

export const findSplitData: QuestionRule = (
  { services, removed, deploy, hasDockerSemantics, isRollback },
  { view },
) => {
  const specs = services.map(({ spec }) => spec);
  const returning = isRollback ? listFormerDockerServices(view.stackRevisions, specs) : [];
  const docker_services = hasDockerSemantics ? specs.map(({ name }) => name) : returning;
  return selectQuestions(
    listSplitRisks(view, { specs, remove_services: removed, orphans: deploy?.orphans ?? [], docker_services }),
  );
};
