import './dialog.css';
import { X } from 'lucide-preact';
import type { ComponentChildren } from 'preact';
import { useId, useLayoutEffect, useRef } from 'preact/hooks';
import { Button } from './button.js';

interface ModalProps {
  class: string;
  onClose: () => void;
  'aria-label'?: string;
  'aria-labelledby'?: string;
  children: ComponentChildren;
}

/** The first click of a double click opens or changes a dialog, so the second would hit what the user has not seen. */
const isRepeatedClick = ({ detail }: MouseEvent): boolean => detail > 1;

function ignoreRepeatedClick(event: MouseEvent): void {
  if (!isRepeatedClick(event)) return;
  event.preventDefault();
  event.stopPropagation();
}

/**
 * A modal dialog that is open while it is rendered. The browser traps the focus in it, and restores the focus
 * afterwards.
 */
export function Modal({ onClose, children, ...attributes }: ModalProps) {
  const element = useRef<HTMLDialogElement>(null);
  useLayoutEffect(() => {
    const dialog = element.current;
    dialog?.showModal();
    return () => dialog?.close();
  }, []);
  return (
    <dialog
      ref={element}
      {...attributes}
      onCancel={onClose}
      onMouseDown={(event) => event.target === element.current && !isRepeatedClick(event) && onClose()}
    >
      {children}
    </dialog>
  );
}

interface DialogProps {
  title: string;
  onClose: () => void;
  /** The dialog's buttons. */
  footer?: ComponentChildren;
  children: ComponentChildren;
}

export function Dialog({ title, onClose, footer, children }: DialogProps) {
  const id = useId();
  return (
    <Modal class="dialog" aria-labelledby={id} onClose={onClose}>
      <div class="dialog-head" onClickCapture={ignoreRepeatedClick}>
        <h2 id={id}>{title}</h2>
        <Button variant="quiet" icon={X} label="Close" onClick={onClose} />
      </div>
      <div class="dialog-body column" tabIndex={0} role="group" aria-labelledby={id}>
        {children}
      </div>
      {footer && (
        <div class="dialog-foot row" onClickCapture={ignoreRepeatedClick}>
          {footer}
        </div>
      )}
    </Modal>
  );
}
