import { useRef } from 'preact/hooks';
import { Button, type ButtonAppearance } from '../ui/button.js';

interface FilePickerProps extends ButtonAppearance {
  mode: 'file' | 'files' | 'folder';
  onFiles: (files: File[]) => void;
}

/** A button that opens the browser's file picker. */
export function FilePicker({ mode, onFiles, ...appearance }: FilePickerProps) {
  const input = useRef<HTMLInputElement>(null);
  const openPicker = (): void => {
    if (!input.current) return;
    input.current.webkitdirectory = mode === 'folder';
    input.current.value = ''; // otherwise picking the same file again fires no change event
    input.current.click();
  };
  return (
    <>
      <Button {...appearance} onClick={openPicker} />
      <input
        ref={input}
        type="file"
        hidden
        multiple={mode === 'files'}
        onChange={({ currentTarget: { files } }) => files?.length && onFiles([...files])}
      />
    </>
  );
}
