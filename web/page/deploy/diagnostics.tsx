/**
 * Lists the errors and warnings in the stack files that the user is about to deploy (the `draft`). The server checks
 * the files as the user types. Its result, `checked`, has the diagnostics (`remarks`), and the number of further ones
 * that it has left out (`more`). `failure` says why no check was possible, or is "". `onVariable` is called when the
 * user wants to set a variable that a diagnostic names.
 */
import type { UploadCheckResult, UploadDiagnostic } from '../../protocol/deploy.js';
import { urls } from '../router.js';
import { Button, LinkButton } from '../ui/button.js';
import { StatusBadge, ToneIcon } from '../ui/status.js';
import type { DisplayStatus } from '../ui/tone.js';
import { Sentence } from '../ui/text.js';
import { formatCount } from '../ui/format.js';
import * as draft from './draft.js';

export function DiagnosticList({ onVariable }: { onVariable: (name: string) => void }) {
  const { checked, failure = draft.isChecking.value ? '' : draft.localError.value } = draft.lastCheck.value ?? {};
  const diagnostics: UploadDiagnostic[] =
    failure === '' ? (checked?.remarks ?? []) : [{ severity: 'error', text: failure }];
  return (
    <div class="deploy-remarks" aria-busy={draft.isChecking.value}>
      <div class="deploy-verdict" role="status">
        <StatusBadge {...getCheckStatus(diagnostics, checked)} />
      </div>
      {diagnostics.length > 0 && (
        <ul aria-label="Problems and warnings" tabIndex={0}>
          {diagnostics.map(({ severity, text, place, variable, isAboutStoredVariable }, index) => (
            <li key={index}>
              <ToneIcon tone={severity === 'error' ? 'bad' : 'warn'} />
              <p>
                <span class="unseen">{severity}: </span>
                {place && (
                  <button
                    type="button"
                    class="deploy-place code"
                    onClick={() => (draft.editorTarget.value = { path: place.path, place: { ...place } })}
                  >
                    <bdi>{place.path}</bdi>:{place.line}:{place.column}
                  </button>
                )}
                <Sentence text={text} stop="" />
              </p>
              {variable !== undefined && (
                <Button label={`Set ${variable}`} onClick={() => onVariable(variable)}>
                  Set
                </Button>
              )}
              {isAboutStoredVariable && checked && (
                <LinkButton href={urls.stack(checked.name)}>Stored variables</LinkButton>
              )}
            </li>
          ))}
          {checked && checked.more > 0 && <li class="soft">and {checked.more.toLocaleString('en')} more</li>}
        </ul>
      )}
    </div>
  );
}

/** Returns the badge that summarizes the check: `tone` selects its colour, and `word` is its text. */
function getCheckStatus(
  diagnostics: readonly UploadDiagnostic[],
  checkResult: UploadCheckResult | undefined,
): DisplayStatus {
  if (draft.isEmpty.value) return { tone: 'idle', word: 'Problems are marked as you type' };
  if (draft.isChecking.value) return { tone: 'busy', word: 'Checking' };
  const errorCount = diagnostics.filter(({ severity }) => severity === 'error').length;
  if (errorCount > 0)
    return { tone: 'bad', word: formatCount(errorCount, 'problem') + (checkResult?.more ? ' or more' : '') };
  const serviceCount = formatCount(checkResult?.services ?? 0, 'service');
  if (!checkResult?.name) return { tone: 'warn', word: `${serviceCount}. The stack needs a name` };
  if (diagnostics.length > 0)
    return { tone: 'warn', word: `${serviceCount}, ${formatCount(diagnostics.length, 'warning')}` };
  return { tone: 'good', word: `${serviceCount}, no problems` };
}
