// @ts-check
// A page that is opened from the disk may not start a worker from a file, but may start one from a blob.
// The theme's only worker is its search. hooks.py puts that worker's source in place of the marker.
if (location.protocol === "file:") {
  const source = new Blob(["@WORKER@"], { type: "text/javascript" })
  globalThis.Worker = class extends Worker {
    constructor() {
      super(URL.createObjectURL(source))
    }
  }
}
