// In C, because Swift would compile each byte as an integer literal.
#include "CPageAssets.h"

#include <string.h>

typedef const unsigned char text[];

static const struct {
    const char *name;
    const unsigned char *content;
} assets[] = {
    {"activity.js", (text){
#embed "../Page/Assets/activity.js" suffix(, 0)
    }},
    {"api.js", (text){
#embed "../Page/Assets/api.js" suffix(, 0)
    }},
    {"backups.js", (text){
#embed "../Page/Assets/backups.js" suffix(, 0)
    }},
    {"channels.js", (text){
#embed "../Page/Assets/channels.js" suffix(, 0)
    }},
    {"charts.js", (text){
#embed "../Page/Assets/charts.js" suffix(, 0)
    }},
    {"compare.js", (text){
#embed "../Page/Assets/compare.js" suffix(, 0)
    }},
    {"copies.js", (text){
#embed "../Page/Assets/copies.js" suffix(, 0)
    }},
    {"destinations.js", (text){
#embed "../Page/Assets/destinations.js" suffix(, 0)
    }},
    {"dialogs.js", (text){
#embed "../Page/Assets/dialogs.js" suffix(, 0)
    }},
    {"disk-chooser.js", (text){
#embed "../Page/Assets/disk-chooser.js" suffix(, 0)
    }},
    {"disks.js", (text){
#embed "../Page/Assets/disks.js" suffix(, 0)
    }},
    {"dom.js", (text){
#embed "../Page/Assets/dom.js" suffix(, 0)
    }},
    {"features.js", (text){
#embed "../Page/Assets/features.js" suffix(, 0)
    }},
    {"findings.js", (text){
#embed "../Page/Assets/findings.js" suffix(, 0)
    }},
    {"format.js", (text){
#embed "../Page/Assets/format.js" suffix(, 0)
    }},
    {"forms.js", (text){
#embed "../Page/Assets/forms.js" suffix(, 0)
    }},
    {"friends.js", (text){
#embed "../Page/Assets/friends.js" suffix(, 0)
    }},
    {"help.js", (text){
#embed "../Page/Assets/help.js" suffix(, 0)
    }},
    {"icons.js", (text){
#embed "../Page/Assets/icons.js" suffix(, 0)
    }},
    {"login.js", (text){
#embed "../Page/Assets/login.js" suffix(, 0)
    }},
    {"overview.js", (text){
#embed "../Page/Assets/overview.js" suffix(, 0)
    }},
    {"page.css", (text){
#embed "../Page/Assets/page.css" suffix(, 0)
    }},
    {"page.js", (text){
#embed "../Page/Assets/page.js" suffix(, 0)
    }},
    {"phrase.js", (text){
#embed "../Page/Assets/phrase.js" suffix(, 0)
    }},
    {"picker.js", (text){
#embed "../Page/Assets/picker.js" suffix(, 0)
    }},
    {"recovered.js", (text){
#embed "../Page/Assets/recovered.js" suffix(, 0)
    }},
    {"restore.js", (text){
#embed "../Page/Assets/restore.js" suffix(, 0)
    }},
    {"restoring.js", (text){
#embed "../Page/Assets/restoring.js" suffix(, 0)
    }},
    {"rooms.js", (text){
#embed "../Page/Assets/rooms.js" suffix(, 0)
    }},
    {"runs.js", (text){
#embed "../Page/Assets/runs.js" suffix(, 0)
    }},
    {"saving.js", (text){
#embed "../Page/Assets/saving.js" suffix(, 0)
    }},
    {"documents.js", (text){
#embed "../Page/Assets/documents.js" suffix(, 0)
    }},
    {"selection.js", (text){
#embed "../Page/Assets/selection.js" suffix(, 0)
    }},
    {"set-editor.js", (text){
#embed "../Page/Assets/set-editor.js" suffix(, 0)
    }},
    {"settings.js", (text){
#embed "../Page/Assets/settings.js" suffix(, 0)
    }},
    {"setup.js", (text){
#embed "../Page/Assets/setup.js" suffix(, 0)
    }},
    {"sharing.js", (text){
#embed "../Page/Assets/sharing.js" suffix(, 0)
    }},
    {"sources.js", (text){
#embed "../Page/Assets/sources.js" suffix(, 0)
    }},
    {"state.js", (text){
#embed "../Page/Assets/state.js" suffix(, 0)
    }},
    {"stores.js", (text){
#embed "../Page/Assets/stores.js" suffix(, 0)
    }},
    {"strangers.js", (text){
#embed "../Page/Assets/strangers.js" suffix(, 0)
    }},
};

const unsigned char *quloud_page_asset(const char *name) {
    for (size_t index = 0; index < sizeof assets / sizeof assets[0]; index++) {
        if (strcmp(assets[index].name, name) == 0) return assets[index].content;
    }
    return nullptr;
}
