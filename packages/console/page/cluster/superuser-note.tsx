/** Explains how to see information that is restricted to the superuser. */
export function SuperuserNote({ what }: { readonly what: string }) {
  return (
    <p class="warning">
      {`Only the superuser of this cluster sees ${what}. Start the console with its name: `}
      <code>grove --auth digest:USER:PASSWORD console</code>
    </p>
  );
}
