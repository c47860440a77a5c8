import { formatShortList } from '../../../lib/short-list.js';
import { Button } from '../ui/button.js';
import { Dialog } from '../ui/dialog.js';
import { pendingDiscard } from './draft.js';

/** Asks before a change of the draft discards what the user has typed. */
export function DiscardDialog() {
  if (!pendingDiscard.value) return null;
  const { edits, apply } = pendingDiscard.value;
  const close = (): void => void (pendingDiscard.value = undefined);
  const discard = (): void => {
    close();
    apply();
  };
  const footer = (
    <>
      <Button onClick={close}>Keep editing</Button>
      <Button variant="danger" onClick={discard}>
        Discard
      </Button>
    </>
  );
  return (
    <Dialog title="Discard your edits?" onClose={close} footer={footer}>
      <p>
        This discards what you have typed into <bdi>{formatShortList(edits)}</bdi>.
      </p>
    </Dialog>
  );
}
