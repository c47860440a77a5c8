/** Tells what a container runs, besides a database server, and compares what two containers run. */
import { posix } from 'node:path';
import { findProgramByImage, PROGRAMS, type KnownProgram } from '../../lib/programs.js';
import { isSameMessage } from '../../proto/objects.js';
import type { ContainerSpec } from '../../proto/types.js';
import { parseBuiltImageStack } from '../image/built.js';
import { toFullImageName, withoutDigest } from '../image/reference.js';
import { runsImageDefault } from './servers.js';

export const hasDefaultCommand = ({ command, args }: ContainerSpec): boolean => runsImageDefault([...command, ...args]);

export const hasStatefulImage = ({ image }: ContainerSpec): boolean => findProgramByImage(image)?.isStateful === true;

/**
 * Returns the program if it migrates its database at the start. Other services may get its variables from a shared env
 * file, so these count only without another program's command.
 */
export function findMigratingProgram({ image, command, args, env }: ContainerSpec): KnownProgram | undefined {
  const line = [...command, ...args].join(' ');
  const byImage = findProgramByImage(image);
  if (byImage?.migratesAtStart) return byImage;
  return PROGRAMS.find(
    ({ migratesAtStart: start }) =>
      start?.command.test(line) && [line, ...env].some((text) => start.setting.test(text)),
  );
}

export const haveSameCommand = (a: ContainerSpec, b: ContainerSpec): boolean =>
  a.dir === b.dir && ([a, b].every(hasDefaultCommand) || isSameMessage([a.command, a.args], [b.command, b.args]));

export const hasBuiltImage = ({ image }: ContainerSpec): boolean => parseBuiltImageStack(image) !== undefined;

/**
 * Ignores tags. An image that a deploy has built is named after its stack and service, and tagged by its content, so
 * two built images match by tag or by service name.
 */
export function haveSameImage(a: ContainerSpec, b: ContainerSpec): boolean {
  const [x, y] = [splitImage(a.image), splitImage(b.image)];
  if (![a, b].every(hasBuiltImage)) return x.repository === y.repository;
  return x.tag === y.tag || posix.basename(x.repository) === posix.basename(y.repository);
}

function splitImage(image: string): { repository: string; tag: string } {
  const [, repository = '', tag = ''] = /^(.*?)(?::([^/:]*))?$/.exec(toFullImageName(withoutDigest(image))) ?? [];
  return { repository, tag };
}
