/** Like Lit's decorator, but a page may load several copies of the script. The first copy defines the element. */
export function customElement(name: string): (element: CustomElementConstructor) => void {
  return (element) => {
    if (!customElements.get(name)) customElements.define(name, element);
  };
}
