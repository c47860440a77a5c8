/** Writes and reads the editor's field Variables, which has the syntax of `.env`. Pure. */
import { HIDDEN } from '../../../lib/hidden.js';
import { createCopyMasker } from '../../../model/access/password-copies.js';
import { maskValue } from '../../../model/access/passwords.js';
import { DEFAULT_ENV_FILE } from '../../../model/variables/names.js';
import type { TextRedactor } from '../../../model/variables/redact.js';
import type { SettingDifference } from '../../../model/words/differences.js';
import type { VariableList } from '../../../proto/gen/swarm/v1/VariableList.js';
import { OMITTED_VALUE } from '../../../stackfiles/capture.js';
import { getVariable, type Environment } from '../../../stackfiles/origin.js';
import { formatDotenvLine, parseDotenv } from '../../../stackfiles/variables/dotenv.js';
import { StoredVariables } from '../../../stackfiles/variables/stored.js';
import type { ActionPlan } from '../../protocol/actions.js';
import type { UploadDiagnostic } from '../../protocol/deploy.js';

/** Returns what masks the passwords among these variables in any text. */
export const createVariableMasker = (variables: Readonly<Record<string, string>>): TextRedactor =>
  createCopyMasker(Object.entries(variables).filter(([, value]) => value !== OMITTED_VALUE));

/** A password does not leave the server, under any name. Its line says HIDDEN, which stands for the deployed value. */
export function formatVariablesField(variables: Readonly<Record<string, string>>): string {
  const maskCopies = createVariableMasker(variables);
  const isVisible = (name: string, value: string): boolean =>
    value === OMITTED_VALUE || maskCopies(maskValue(name, value)) === value;
  return Object.entries(variables)
    .map(([name, value]) => formatDotenvLine(name, isVisible(name, value) ? value : HIDDEN))
    .join('\n');
}

/** The files may put a hidden variable into any setting, whose key then does not show that it has a password. */
export function maskHiddenVariables(plan: ActionPlan, deployed: Readonly<Record<string, string>>): ActionPlan {
  const mask = createVariableMasker(deployed);
  const maskDifference = (difference: SettingDifference): SettingDifference => ({
    ...difference,
    old: difference.old && mask(difference.old),
    new: difference.new && mask(difference.new),
  });
  const changes = plan.changes.map((change) => ({ ...change, differences: change.differences.map(maskDifference) }));
  return { ...plan, changes };
}

/** Returns the variables whose own line says HIDDEN, and not those that only refer to such a variable. */
function listHiddenNames(text: string): string[] {
  const isLiteral = new Map<string, boolean>();
  const { variables } = parseDotenv(text, {}, undefined, ({ name, expanded }) =>
    isLiteral.set(name, expanded.length === 0),
  );
  return [...variables].flatMap(([name, value]) => (value === HIDDEN && isLiteral.get(name) ? name : []));
}

/** `deployed`: the variables of the stored files that the user edits. */
export function parseVariablesField(
  text: string,
  deployed: Environment,
  storedList: VariableList,
): { env: Map<string, string>; diagnostics: UploadDiagnostic[] } {
  const stored = new StoredVariables(storedList, '/');
  const placeholders = stored.getPlaceholders(DEFAULT_ENV_FILE);
  const hidden = Object.fromEntries(listHiddenNames(text).map((name) => [name, getVariable(deployed, name)]));
  const lineNumbers = new Map<string, number>();
  const {
    variables: env,
    errors,
    warnings,
  } = parseDotenv(text, hidden, placeholders, ({ name, line }) => lineNumbers.set(name, line));
  const partlyHidden = [...env].flatMap(([name, value]) =>
    value.includes(HIDDEN) && !Object.hasOwn(hidden, name) && value !== getVariable(deployed, name)
      ? {
          line: lineNumbers.get(name) ?? 1,
          message: `${name}: ${HIDDEN} can only stand for a whole value. Type the password, or refer to a variable that has it, as in \${DB_PASSWORD}`,
        }
      : [],
  );
  const diagnostics = [
    ...[...errors, ...partlyHidden].map((error) => ({ ...error, severity: 'error' as const })),
    ...warnings.map((warning) => ({ ...warning, severity: 'warning' as const })),
  ].map(({ severity, line, message }): UploadDiagnostic => ({
    severity,
    text: `line ${line} of the variables: ${message}`,
  }));
  for (const [name, value] of Object.entries(hidden)) {
    if (value !== undefined) env.set(name, value);
    else if (!stored.get(name)) diagnostics.push({ severity: 'error', text: `${name} has no hidden value: type one` });
  }
  for (const [name, value] of env) {
    const variable = stored.get(name);
    // A stored HOME does not replace the one that paths with ~ need.
    if (!variable || name === 'HOME' || (variable.is_plain && variable.value === value)) continue;
    const problem = `${name} is a stored variable of this stack, so remove its line here, and change it there`;
    diagnostics.push({ severity: 'error', text: problem, isAboutStoredVariable: true });
  }
  return { env, diagnostics };
}
