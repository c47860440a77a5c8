/**
 * Parses and checks an uploaded stack, as `swarm stack deploy` does with local files. This may take long, so the web
 * UI's server runs it in a child process (main.ts).
 */
import { dirname } from 'node:path';
import { serialize } from 'node:v8';
import { isWithin } from '../../../lib/relative-paths.js';
import { truncateToBytes } from '../../../lib/truncate.js';
import { hasCode, getErrorMessage, swarmError } from '../../../lib/errors.js';
import { formatBytes } from '../../../lib/format.js';
import { limits } from '../../../lib/limits.js';
import { validateStackName } from '../../../model/stack/name.js';
import type { StackFiles } from '../../../proto/gen/swarm/v1/StackFiles.js';
import type { VariableList } from '../../../proto/gen/swarm/v1/VariableList.js';
import type { ServiceBuild } from '../../../stackfiles/builds.js';
import { OMITTED_VALUE } from '../../../stackfiles/capture.js';
import { convertProject } from '../../../stackfiles/convert/convert.js';
import { examineStack, formatUnsetWarning, type ExaminedStack } from '../../../stackfiles/load.js';
import { formatProblem, type SourcePosition, type StackFile } from '../../../stackfiles/problems.js';
import { getDeclaredFolders, listMountedPaths } from '../../../stackfiles/project-files/paths.js';
import type { Project } from '../../../stackfiles/project.js';
import type { StackSpecs } from '../../../stackfiles/stack-specs.js';
import type { EnvFileDialect } from '../../../stackfiles/variables/env-file.js';
import { findLocalValues, type LocalValue } from '../../../stackfiles/variables/local-values.js';
import { NO_VARIABLES } from '../../../stackfiles/variables/stored.js';
import { listAbsentSources, listVariableMentions, type VariableMention } from '../../../stackfiles/variables/uses.js';
import type { UploadCheckResult, UploadDiagnostic, StackUpload } from '../../protocol/deploy.js';
import { toProjectMessage, type ProjectMessage } from './project-transfer.js';
import { UploadedFiles, withUserPaths } from './uploaded-files.js';
import { buildIgnoreTable, type DeployedEntries, type IgnoreTable } from './uploaded-mounts.js';
import { createVariableMasker, parseVariablesField } from './variables-field.js';

export interface UploadToRead extends StackUpload {
  /** The variables that the cluster stores for the stack. */
  stored?: VariableList;
  envFileDialect?: EnvFileDialect;
  /** For an edit: how the stored files were read. */
  original?: Omit<StackFiles, 'files' | 'compose_files'>;
  deployed?: DeployedEntries;
}

export interface ValidUpload {
  project: ProjectMessage;
  builds: ServiceBuild[];
  /** As in `UploadTree`. */
  top: string;
  ignoreTable: IgnoreTable;
  env: Map<string, string>;
  /** The uploaded values that the deploy ignores, because the variables stored in the cluster take precedence. */
  localValues: LocalValue[];
  /** As in `DeploySources`. */
  absent: string[];
  mentions: VariableMention[];
  stackFiles: StackFiles | undefined;
}

export interface UploadReadResult {
  /**
   * The result for the browser: errors and warnings (`remarks`), the files that were read (`used`), and those that are
   * missing (`wanted`). `more` counts the errors and warnings that are left out.
   */
  checked: UploadCheckResult;
  /** As in `ExaminedStack`. */
  declaredName?: string | undefined;
  /** Set if the stack can be deployed. */
  ready?: ValidUpload;
}

const DIAGNOSTICS_MAX = 100;
const DIAGNOSTIC_BYTES_MAX = 1_000;
const MISSING_NAME_MESSAGE = 'the stack has no name: type one, or write "name: NAME" in its file';

/** Throws INVALID_FIELD if a path is both a file and a folder. */
export function readUpload(upload: UploadToRead): UploadReadResult {
  const files = new UploadedFiles(upload.files, upload.original?.folder);
  const { env, diagnostics: inputErrors } = parseVariablesField(
    upload.variables,
    upload.original?.variables ?? {},
    upload.stored ?? NO_VARIABLES,
  );
  const composeFiles = upload.compose.flatMap((name): StackFile[] => {
    try {
      return [{ name, text: files.readText(name) }];
    } catch (failure) {
      inputErrors.push(createError(getErrorMessage(failure)));
      return [];
    }
  });
  const parsedStack =
    composeFiles.length === upload.compose.length ? parseUploadedStack(upload, composeFiles, files, env) : undefined;
  const givenName = upload.name || parsedStack?.name;
  const nameProblem = givenName === undefined ? MISSING_NAME_MESSAGE : findNameError(givenName);
  const name = nameProblem === '' ? (givenName ?? '') : '';
  const mounts = parsedStack ? listMounts(parsedStack.project, files) : [];
  const diagnostics = [
    ...inputErrors,
    ...(upload.original ? [] : listOutsideMountErrors(mounts)),
    ...(parsedStack ? [...listOmittedValueErrors(parsedStack, env), ...collectDiagnostics(parsedStack, files)] : []),
  ].sort((a, b) => Number(b.severity === 'error') - Number(a.severity === 'error'));
  const isValid = name !== '' && diagnostics.every(({ severity }) => severity !== 'error');
  const specs = parsedStack && isValid ? convertProject(parsedStack.project, name) : undefined;
  const project = parsedStack && specs && toProjectMessage(parsedStack.project);
  const sizeError = specs && project && (findSizeError(specs) ?? findProjectSizeError(project));
  if (sizeError) diagnostics.unshift(createError(swarmError('PAGE_STACK_TOO_LARGE', { why: sizeError }).message));
  const { used, wanted } = files.report;
  const maskHidden = createVariableMasker(upload.original?.variables ?? {});
  const checked: UploadCheckResult = {
    name,
    nameProblem: truncateToBytes(nameProblem, DIAGNOSTIC_BYTES_MAX),
    services: Object.keys(parsedStack?.project.services ?? {}).length,
    remarks: diagnostics.slice(0, DIAGNOSTICS_MAX).map((entry) => ({
      ...entry,
      text: truncateToBytes(maskHidden(withUserPaths(entry.text)), DIAGNOSTIC_BYTES_MAX),
    })),
    more: Math.max(0, diagnostics.length - DIAGNOSTICS_MAX),
    used,
    mounts: mounts.filter(({ path }) => path.length <= limits.page_path_max).slice(0, limits.page_stack_paths_max),
    wanted: wanted.filter(({ path }) => path.length <= limits.page_path_max).slice(0, limits.page_upload_files_max),
  };
  const declaredName = parsedStack?.declaredName && truncateToBytes(parsedStack.declaredName, DIAGNOSTIC_BYTES_MAX);
  if (!parsedStack || !project || sizeError) return { checked, declaredName };
  // The field's variables are left out: they are no shell, and have been compared with the stored ones.
  const localValues = findLocalValues(
    { ...createFileAccess(files), env: {}, ...selectEnvFiles(upload, files) },
    parsedStack.project,
  );
  const absent = listAbsentSources(parsedStack.project.source.uses);
  const mentions = listVariableMentions(parsedStack.project.source);
  const top = files.folder;
  const ignoreTable = buildIgnoreTable(
    { ...upload, top, projectFolder: project.source.folder, deployed: upload.deployed ?? new Map() },
    mounts.map(({ path }) => files.toVirtualPath(path)),
  );
  const { builds, captureFiles } = parsedStack;
  return {
    checked,
    declaredName,
    ready: { project, builds, top, ignoreTable, env, localValues, absent, mentions, stackFiles: captureFiles() },
  };
}

/** A folder of `x-folder` is sent whole, although services may mount only parts of it. */
const listMounts = (project: Project, files: UploadedFiles): UploadCheckResult['mounts'] =>
  [
    ...listMountedPaths(project).map(({ source, uses }) => [source, uses.some((use) => use.isWritable)] as const),
    ...getDeclaredFolders(project)
      .keys()
      .map((source) => [source, true] as const),
  ].map(([source, isWritable]) => ({ path: files.toUserPath(source), isWritable }));

/** Tasks would get an empty folder, although the user has the files. */
const listOutsideMountErrors = (mounts: UploadCheckResult['mounts']): UploadDiagnostic[] =>
  mounts
    .filter(({ path }) => !isWithin(path, '.'))
    .map(({ path }) =>
      createError(
        `the mount ${path} is outside the folder of the Compose file, where a browser cannot read. Move it into that folder, or use "swarm stack deploy"`,
      ),
    );

const createError = (text: string): UploadDiagnostic => ({ severity: 'error', text });

const createFileAccess = (files: UploadedFiles) => ({
  readFile: (path: string) => files.readText(path),
  fileExists: (path: string) => files.has(path),
});

const selectEnvFiles = ({ original }: Pick<UploadToRead, 'original'>, files: UploadedFiles) =>
  original?.ignores_env_file ? { envFiles: original.env_files.filter((path) => files.has(path)) } : {};

function parseUploadedStack(
  { name, stored, envFileDialect, original, isCheckout }: UploadToRead,
  composeFiles: StackFile[],
  files: UploadedFiles,
  env: Map<string, string>,
): ExaminedStack {
  return examineStack({
    files: composeFiles,
    workingDir: dirname(files.toVirtualPath(composeFiles[0]?.name ?? '')),
    env: Object.fromEntries(env),
    ...createFileAccess(files),
    readData: (path) => files.readBytes(path),
    readOriginal: (path) => (files.has(path) ? files.readBytes(path) : undefined),
    ...(name !== '' && findNameError(name) === '' && { name }),
    ...(stored && { stored }),
    ...(envFileDialect && { envFileDialect }),
    toDeploy: true,
    isUploaded: true,
    isRemote: isCheckout === true,
    ...(original && {
      ...selectEnvFiles({ original }, files),
      profiles: original.profiles,
      toBuild: original.builds_images,
      isRemote: original.is_remote || (isCheckout === true && original.is_uploaded),
      isUploaded: original.is_uploaded,
      omittedContents: original.omitted_contents,
    }),
  });
}

function findNameError(name: string): string {
  try {
    validateStackName(name);
    return '';
  } catch (failure) {
    if (!hasCode(failure, 'INVALID_FIELD')) throw failure;
    return getErrorMessage(failure);
  }
}

/** An edit may begin to use a variable that no task had, as by removing the `profiles` of a service. */
const listOmittedValueErrors = ({ project }: ExaminedStack, env: ReadonlyMap<string, string>): UploadDiagnostic[] =>
  [...project.source.uses.settingVariables]
    .filter((name) => env.get(name) === OMITTED_VALUE)
    .map((name) => createError(`the value of ${name} was not stored, since no task had it: type it into Variables`));

function collectDiagnostics(
  { problems, unset, warnings, warningPositions: warningPlaces }: ExaminedStack,
  files: UploadedFiles,
): UploadDiagnostic[] {
  const locate = ({ file, line, column }: SourcePosition): Pick<UploadDiagnostic, 'place'> => {
    const path = files.findUploadPath(file);
    return path === undefined ? {} : { place: { path, line, column } };
  };
  const createWarning = (text: string): UploadDiagnostic => ({ severity: 'warning', text });
  return [
    ...problems.map((problem) => {
      const location = locate(problem);
      return { ...createError(location.place ? problem.message : formatProblem(problem)), ...location };
    }),
    ...[...unset].map(([variable, location]) => ({
      ...createWarning(formatUnsetWarning(variable)),
      ...locate(location),
      variable,
    })),
    ...warnings.map((text) => {
      const position = warningPlaces.get(text);
      return position && locate(position).place
        ? { ...createWarning(position.message), ...locate(position) }
        : createWarning(text);
    }),
  ];
}

/**
 * Checks the expanded stack, since YAML aliases and variables can make a few lines expand enormously. The limits whose
 * names begin with `page_` are those of the web UI.
 */
function findSizeError({ services, networks, secrets, configs }: StackSpecs): string | undefined {
  const {
    page_stack_objects_max: maxObjects,
    page_stack_bytes_max: maxSettingsBytes,
    page_upload_bytes_max: maxDataBytes,
  } = limits;
  const secretsAndConfigs = [...secrets, ...configs];
  if (services.length + networks.length + secretsAndConfigs.length > maxObjects)
    return `it has more than ${maxObjects} services, networks, secrets and configs`;
  if (services.reduce((sum, { mode }) => sum + countReplicas(mode), 0) > limits.page_stack_replicas_max)
    return `it has more than ${limits.page_stack_replicas_max} replicas`;
  if (secretsAndConfigs.reduce((sum, { data }) => sum + data.length, 0) > maxDataBytes)
    return `its secrets and configs have more than ${maxDataBytes} bytes`;
  const settings = JSON.stringify([services, networks, secretsAndConfigs.map((entry) => ({ ...entry, data: null }))]);
  return settings.length > maxSettingsBytes
    ? `its settings have more than ${formatBytes(maxSettingsBytes)}`
    : undefined;
}

/** The server itself converts the project again, and must not be kept busy by that. */
function findProjectSizeError(project: ProjectMessage): string | undefined {
  const { page_stack_paths_max: maxPaths, page_message_bytes_max: maxBytes } = limits;
  if (project.source.projectPaths.size > maxPaths) return `it mounts more than ${maxPaths} paths of the project`;
  return serialize(project).length > maxBytes ? `its files expand to more than ${maxBytes} bytes` : undefined;
}

const countReplicas = (mode: StackSpecs['services'][number]['mode']): number =>
  Number(mode?.replicated?.replicas ?? mode?.replicated_job?.max_concurrent ?? 1);
