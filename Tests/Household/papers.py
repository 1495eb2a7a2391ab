"""The files of the vault that the story `questions` searches."""

FOLDER = "/home/ada/papers"
TEXTS = {
    "tax.txt": "Tax id 99-123\n",
    "flat.txt": "Lease between the landlord and the tenant of the flat. The lease ends on 31 March 2029.\n",
    "garden.md": "We planted tomatoes and watered the roses.\n",
    "pet.txt": "Our dog is called Biscuit.\n",
    "recipe.txt": "Whisk three eggs with sugar, fold in flour, and bake for forty minutes.\n",
    "chinese.txt": "我的护照放在书房的抽屉里。\n",
    "japanese.txt": "自転車の鍵は玄関にあります。\n",
}
SKIPPED = {"beach.jpg": "not a supported format", "broken.pdf": "damaged", "noise.txt": "not text"}


def pdf(line):
    """One page with one line of text."""
    content = f"BT /F1 12 Tf 72 720 Td ({line}) Tj ET"
    objects = [
        "<< /Type /Catalog /Pages 2 0 R >>",
        "<< /Type /Pages /Kids [3 0 R] /Count 1 >>",
        "<< /Type /Page /Parent 2 0 R /MediaBox [0 0 612 792] /Contents 4 0 R /Resources <</Font <</F1 5 0 R>>>> >>",
        f"<< /Length {len(content)} >>\nstream\n{content}\nendstream",
        "<< /Type /Font /Subtype /Type1 /BaseFont /Helvetica >>",
    ]
    text, table = "%PDF-1.4\n", "0000000000 65535 f \n"
    for number, body in enumerate(objects, 1):
        table += f"{len(text):010} 00000 n \n"
        text += f"{number} 0 obj\n{body}\nendobj\n"
    size = len(objects) + 1
    return f"{text}xref\n0 {size}\n{table}trailer\n<< /Size {size} /Root 1 0 R >>\nstartxref\n{len(text)}\n%%EOF\n"


def write(machine):
    others = {"boiler.pdf": pdf("The boiler warranty has the number W-5521."), "broken.pdf": "%PDF-1.4\nno more\n",
              "beach.jpg": "a beach\n", "noise.txt": "a\0b\0\0c"}
    for name, text in (TEXTS | others).items():
        machine.write(f"{FOLDER}/{name}", text)
