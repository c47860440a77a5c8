/** The dialog that offers an edit as a patch for the user's checkout. */
import { Download } from 'lucide-preact';
import { useState } from 'preact/hooks';
import { shellQuote } from '../../../lib/shell-quote.js';
import type { StackUpload } from '../../protocol/deploy.js';
import { useServerCall } from '../link/calls.js';
import { Button } from '../ui/button.js';
import { Dialog } from '../ui/dialog.js';
import { download } from '../ui/download.js';
import { WithResponse } from '../ui/states.js';
import { Notice } from '../ui/status.js';
import { CopyableCommand, Sentence } from '../ui/text.js';
import { findDownloadedPatch, formatPatchName, rememberDownloadedPatch } from './downloaded-patches.js';

/** A browser draws more lines only slowly. The download has them all. */
const SHOWN_LINES_MAX = 2_000;

export function PatchDialog({ upload, onClose }: { upload: StackUpload; onClose: () => void }) {
  const stack = upload.name;
  const [last] = useState(() => findDownloadedPatch(stack));
  const [hasLast, setHasLast] = useState(true);
  const response = useServerCall('deploy.patch', { ...upload, earlier: (hasLast && last?.files) || [] });
  const { text = '', files = [], isContinuation = false } = response.data ?? {};
  const number = (last?.number ?? 0) + 1;
  const fileName = formatPatchName(stack, number);
  const save = (): void => {
    download(fileName, text);
    rememberDownloadedPatch(stack, { number, files });
  };
  const footer = (
    <>
      <Button onClick={onClose}>Close</Button>
      <Button variant="primary" icon={Download} disabled={text === ''} onClick={save}>
        Download
      </Button>
    </>
  );
  return (
    <Dialog title={`Patch for ${stack}`} onClose={onClose} footer={footer}>
      {last && (isContinuation || !hasLast || !response.data) && (
        <label class="deploy-check">
          <input type="checkbox" checked={hasLast} onChange={() => setHasLast(!hasLast)} />
          My checkout has {formatPatchName(stack, last.number)} already
        </label>
      )}
      <WithResponse response={response} lines={4}>
        {({ warnings }) => (
          <>
            {warnings.map((warning) => (
              <Notice key={warning} tone="warn">
                <Sentence text={warning} />
              </Notice>
            ))}
            {text !== '' ? (
              <>
                <p>
                  These are the edits that were made here{isContinuation && ' since then'}. Apply them in the folder of
                  the stack file:
                </p>
                <CopyableCommand text={`git apply ${shellQuote(fileName)}`} />
                <PatchLines text={text} />
              </>
            ) : isContinuation ? (
              <p class="soft">There is no edit since that patch.</p>
            ) : (
              warnings.length === 0 && (
                <p class="soft">There is no edit since the files came from a checkout, or were first deployed here.</p>
              )
            )}
          </>
        )}
      </WithResponse>
    </Dialog>
  );
}

function PatchLines({ text }: { text: string }) {
  const lines = text.trimEnd().split('\n');
  return (
    <pre class="output deploy-patch">
      {lines.slice(0, SHOWN_LINES_MAX).map((line, index) => (
        <span key={index} data-sign={/^(--- |\+\+\+ |@@ )/.test(line) ? '@' : line[0]}>
          {line}
        </span>
      ))}
      {lines.length > SHOWN_LINES_MAX && <span data-sign="@">and {lines.length - SHOWN_LINES_MAX} more lines</span>}
    </pre>
  );
}
