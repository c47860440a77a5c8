/**
 * Parses and checks an uploaded stack, as `swarm stack deploy` does with local files. This may take long, so it runs
 * only in the child process of main.ts.
 */
import { dirname } from 'node:path';
import { cut } from '../../../lib/cut.js';
import { hasCode, messageOf, swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { checkStackName } from '../../../model/stack/name.js';
import type { VariableList } from '../../../proto/gen/swarm/v1/VariableList.js';
import { convert } from '../../../stackfiles/convert/convert.js';
import { examineStack, unsetWarning, type ExaminedStack } from '../../../stackfiles/load.js';
import { formatProblem, type Position, type StackFile } from '../../../stackfiles/problems.js';
import type { StackSpecs } from '../../../stackfiles/stack-specs.js';
import { parseEnvFile } from '../../../stackfiles/variables/env-file.js';
import { findLocalValues, type LocalValue } from '../../../stackfiles/variables/local-values.js';
import type { Checked, Remark, Upload } from '../../protocol/deploy.js';
import { located, UploadedFiles, withOwnPaths } from './uploaded-files.js';

export type UploadToRead = Upload & { stored?: VariableList };

export interface Reading {
  checked: Checked;
  /** Set if the stack can be deployed. */
  ready?: { specs: StackSpecs; env: Map<string, string>; localValues: LocalValue[] };
}

const REMARKS_MAX = 100;
const REMARK_BYTES_MAX = 1_000;
const NO_NAME = 'the stack has no name: type one, or write "name: NAME" in its file';

export function readUpload(upload: UploadToRead): Reading {
  const files = new UploadedFiles(upload.files);
  const { variables: env, errors } = parseEnvFile(upload.variables, {});
  const remarks = errors.map(({ line, message }) => error(`line ${line} of the variables: ${message}`));
  const texts = upload.compose.flatMap((name): StackFile[] => {
    try {
      return [{ name, text: files.text(name) }];
    } catch (failure) {
      remarks.push(error(messageOf(failure)));
      return [];
    }
  });
  const examined = texts.length === upload.compose.length ? examine(upload, texts, files, env) : undefined;
  const given = upload.name || examined?.name;
  const nameProblem = given === undefined ? NO_NAME : problemOfName(given);
  const name = nameProblem === '' ? (given ?? '') : '';
  const all = [...remarks, ...(examined ? remarksOf(examined, files) : [])];
  const isRight = name !== '' && all.every(({ severity }) => severity !== 'error');
  const specs = examined && isRight ? convert(examined.project, name) : undefined;
  const why = specs && whyTooLarge(specs);
  if (why) all.unshift(error(swarmError('PAGE_STACK_TOO_LARGE', { why }).message));
  const { used, wanted } = files.report;
  const checked: Checked = {
    name,
    nameProblem: cut(nameProblem, REMARK_BYTES_MAX),
    services: Object.keys(examined?.project.services ?? {}).length,
    remarks: all.slice(0, REMARKS_MAX).map((one) => ({ ...one, text: cut(withOwnPaths(one.text), REMARK_BYTES_MAX) })),
    more: Math.max(0, all.length - REMARKS_MAX),
    used,
    wanted: wanted.filter(({ path }) => path.length <= limits.page_path_max).slice(0, limits.page_upload_files_max),
  };
  if (!examined || !specs || why) return { checked };
  const localValues = findLocalValues({ ...accessFiles(files), env: Object.fromEntries(env) }, examined.project);
  return { checked, ready: { specs, env, localValues } };
}

const error = (text: string): Remark => ({ severity: 'error', text });

const accessFiles = (files: UploadedFiles) => ({
  readFile: (path: string) => files.text(path),
  fileExists: (path: string) => files.has(path),
});

function examine(
  { name, stored }: UploadToRead,
  texts: StackFile[],
  files: UploadedFiles,
  env: Map<string, string>,
): ExaminedStack {
  return examineStack({
    files: texts,
    workingDir: dirname(located(texts[0]?.name ?? '')),
    env: Object.fromEntries(env),
    ...accessFiles(files),
    readData: (path) => files.bytes(path),
    ...(name !== '' && problemOfName(name) === '' && { name }),
    ...(stored && { stored }),
    toDeploy: true,
    isUploaded: true,
  });
}

function problemOfName(name: string): string {
  try {
    checkStackName(name);
    return '';
  } catch (failure) {
    if (!hasCode(failure, 'INVALID_FIELD')) throw failure;
    return messageOf(failure);
  }
}

function remarksOf({ problems, unset, warnings, warningPlaces }: ExaminedStack, files: UploadedFiles): Remark[] {
  const placed = ({ file, line, column }: Position): Pick<Remark, 'place'> => {
    const path = files.pathOf(file);
    return path === undefined ? {} : { place: { path, line, column } };
  };
  const warning = (text: string): Remark => ({ severity: 'warning', text });
  return [
    ...problems.map((problem) => {
      const at = placed(problem);
      return { ...error(at.place ? problem.message : formatProblem(problem)), ...at };
    }),
    ...[...unset].map(([variable, at]) => ({ ...warning(unsetWarning(variable)), ...placed(at), variable })),
    ...warnings.map((text) => {
      const found = warningPlaces.get(text);
      return found && placed(found).place ? { ...warning(found.message), ...placed(found) } : warning(text);
    }),
  ];
}

/** Checks the expanded stack, since YAML aliases and variables can make a few lines expand enormously. */
function whyTooLarge({ services, networks, secrets, configs }: StackSpecs): string | undefined {
  const { page_stack_objects_max: most, page_stack_bytes_max: bytes, page_upload_bytes_max: dataBytes } = limits;
  const payloads = [...secrets, ...configs];
  if (services.length + networks.length + payloads.length > most)
    return `it has more than ${most} services, networks, secrets and configs`;
  if (services.reduce((sum, { mode }) => sum + replicasOf(mode), 0) > limits.page_stack_replicas_max)
    return `it has more than ${limits.page_stack_replicas_max} replicas`;
  if (payloads.reduce((sum, { data }) => sum + data.length, 0) > dataBytes)
    return `its secrets and configs have more than ${dataBytes} bytes`;
  const settings = JSON.stringify([services, networks, payloads.map((one) => ({ ...one, data: null }))]);
  return settings.length > bytes ? `its settings have more than ${bytes} bytes` : undefined;
}

const replicasOf = (mode: StackSpecs['services'][number]['mode']): number =>
  Number(mode?.replicated?.replicas ?? mode?.replicated_job?.max_concurrent ?? 1);
