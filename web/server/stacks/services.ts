/** Finds the services of a stack in the web UI server's cache of the cluster state (the mirror). */
import { compareNaturally } from '../../../lib/human.js';
import { STACK_LABEL } from '../../../model/labels.js';
import type { Service } from '../../../proto/types.js';
import type { MirrorState } from '../mirror.js';

export const getStackName = ({ spec }: Service): string | undefined => spec.labels[STACK_LABEL];

export const listMirroredStackServices = (stack: string, { services }: MirrorState): Service[] =>
  [...services.values()]
    .filter((service) => getStackName(service) === stack)
    .sort((a, b) => compareNaturally(a.spec.name, b.spec.name));
